-- The networks to which a token's role is limited, with commas between them; NULL if it is unlimited.
ALTER TABLE token ADD COLUMN networks BLOB;
