# shellcheck shell=bash disable=SC2034
packages=(wordpress wordpress-theme-twentytwentythree apache2 libapache2-mod-php php-{curl,mbstring,xml,zip} curl)
omitted+='|default-mysql-client|mariadb-.*|libmariadb.*'

finish() {
    local site=usr/share/wordpress
    # Debian spreads WordPress over the system, by links. A site's folder has to be complete, because it travels in a volume.
    rm $site/{.htaccess,wp-config.php,wp-includes/certificates/ca-bundle.crt}
    cp etc/ssl/certs/ca-certificates.crt $site/wp-includes/certificates/ca-bundle.crt
    mkdir -p usr/src
    cp -r --dereference $site usr/src/wordpress
    install -m 644 "${files:?}/wp-config.php" usr/src/wp-config.php
    install -m 644 "$files/htaccess" usr/src/wordpress/.htaccess
    rm -r $site {etc,var/lib}/wordpress etc/apache2/{conf,sites}-available var/www/html
    install -d -o 33 -g 33 -m 1777 var/www/html run/apache2

    ln -s php8.2 usr/bin/php
    mkdir -p usr/local/etc/php/conf.d
    install -m 644 "$files/php.ini" usr/local/etc/php
    install -m 644 "$files/apache2.conf" etc/apache2
    install "$files/apache2-foreground" usr/local/bin
    install "$files/entrypoint" usr/local/bin/docker-entrypoint.sh
}

config() {
    cat <<'END'
{
    "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["apache2-foreground"], "WorkingDir": "/var/www/html",
    "Env": ["PHPRC=/usr/local/etc/php", "PHP_INI_DIR=/usr/local/etc/php", "PHP_INI_SCAN_DIR=/usr/local/etc/php/conf.d"],
    "ExposedPorts": {"80/tcp": {}}, "Volumes": {"/var/www/html": {}}, "StopSignal": "SIGWINCH"
}
END
}
