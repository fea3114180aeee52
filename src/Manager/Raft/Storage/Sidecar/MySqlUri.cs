using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Orchestrator.Manager.Raft.Storage.Sidecar;

/// <summary>The TLS mode of a connection to a MySQL or MariaDB server: its encryption, and the verification of the server.</summary>
internal enum MySqlTls
{
    /// <summary>TLS if the server offers it.</summary>
    Preferred,
    Disabled,

    /// <summary>TLS, without checking the server's certificate.</summary>
    Required,

    /// <summary>TLS, and the CA has to have issued the server's certificate.</summary>
    VerifyCa,

    /// <summary>As <see cref="VerifyCa"/>, and the certificate has to name the host.</summary>
    VerifyIdentity,
}

/// <summary>
/// <c>mysql://user:password@host:port/database?…</c> (or <c>mariadb://</c>) with MySQL's own names for parameters: <c>socket</c>,
/// <c>ssl-mode</c>, <c>ssl-ca</c>, <c>ssl-cert</c>, <c>ssl-key</c>, <c>connect-timeout</c> in seconds, and <c>password-file</c>. The forms
/// that kine uses work, too: <c>mysql://user:password@tcp(host:port)/database</c>, <c>…@unix(/socket)/database</c> and <c>tls</c>; in
/// these, user and password are written without escapes.
/// </summary>
internal sealed partial record MySqlUri
{
    private const int DefaultPort = 3306;

    internal string Host { get; private init; } = "";
    internal int Port { get; private init; } = DefaultPort;

    /// <summary>The server's socket on this host, instead of host and port; or null.</summary>
    internal string? Socket { get; private init; }

    internal string User { get; private init; } = "";
    internal string Password { get; private init; } = "";

    /// <summary>A file whose first line is the password, read at each connection; or null.</summary>
    internal string? PasswordFile { get; private init; }

    internal string Database { get; private init; } = "";
    internal MySqlTls? Tls { get; private init; }
    internal string? Authority { get; private init; }
    internal string? Certificate { get; private init; }
    internal string? Key { get; private init; }
    internal TimeSpan ConnectTimeout { get; private init; } = TimeSpan.FromSeconds(15);

    /// <summary>For messages: without user and password.</summary>
    public override string ToString() => $"mysql://{Socket ?? string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}")}/{Database}";

    internal static bool IsMySql(string text) =>
        text.StartsWith("mysql://", StringComparison.Ordinal) || text.StartsWith("mariadb://", StringComparison.Ordinal);

    /// <exception cref="JournalException">The address is not valid; the message lists every problem, and never contains the
    /// password.</exception>
    internal static MySqlUri Read(string text) =>
        TryRead(text, out var read, out var problems) ? read : throw new JournalException($"--journal: {string.Join("; ", problems)}");

    internal static bool TryRead(string text, [NotNullWhen(true)] out MySqlUri? read, out IReadOnlyList<string> problems)
    {
        List<string> found = [];
        problems = found;
        read = null;
        if (!IsMySql(text) || (Plain(text) ?? Go(text)) is not var (uri, query))
        {
            found.Add("it has to be mysql://USER@HOST[:PORT]/DATABASE, or mysql://USER@localhost/DATABASE?socket=/run/mysqld/mysqld.sock for a server's socket");
            return false;
        }

        read = uri;
        foreach (var parameter in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var at = parameter.IndexOf('=', StringComparison.Ordinal);
            var (name, value) = at < 0 ? (parameter, "") : (parameter[..at], Uri.UnescapeDataString(parameter[(at + 1)..]));
            read = read.With(name, value, found);
        }

        if (read.Database.Length == 0)
            found.Add("it names no database");
        if (read.User.Length == 0)
            found.Add("it names no user");
        if (read is { Password.Length: > 0, PasswordFile: not null })
            found.Add("it has both a password and a password-file: use one of them");
        if (read.Certificate is null != read.Key is null)
            found.Add("ssl-cert and ssl-key have to be given together");
        if (read is { Tls: MySqlTls.VerifyCa or MySqlTls.VerifyIdentity, Socket: not null })
            found.Add("a server's socket has no certificate to verify");
        if (read is { Authority: not null, Tls: MySqlTls.Disabled or MySqlTls.Preferred or MySqlTls.Required })
            found.Add("ssl-ca needs ssl-mode=verify_ca or verify_identity: other modes ignore it");
        return found.Count == 0;
    }

    private static (MySqlUri Uri, string Query)? Plain(string text)
    {
        if (text.Contains('(', StringComparison.Ordinal) || !Uri.TryCreate(text, UriKind.Absolute, out var uri) || uri.Host.Length == 0)
            return null;
        var at = uri.UserInfo.IndexOf(':', StringComparison.Ordinal);
        return (new()
        {
            Host = uri.IdnHost.Trim('[', ']'),
            Port = uri.Port > 0 ? uri.Port : DefaultPort,
            User = Uri.UnescapeDataString(at < 0 ? uri.UserInfo : uri.UserInfo[..at]),
            Password = at < 0 ? "" : Uri.UnescapeDataString(uri.UserInfo[(at + 1)..]),
            Database = Uri.UnescapeDataString(uri.AbsolutePath.TrimStart('/')),
        }, uri.Query.TrimStart('?'));
    }

    private static (MySqlUri Uri, string Query)? Go(string text)
    {
        if (GoForm().Match(text) is not { Success: true } match)
            return null;
        string Part(string name) => match.Groups[name].Value;
        var uri = new MySqlUri { User = Part("user"), Password = Part("password"), Database = Part("database") };
        if (Part("net") == "unix")
            return (uri with { Socket = Part("address") }, Part("query"));
        return Uri.TryCreate($"tcp://{Part("address")}", UriKind.Absolute, out var address) && address.Host.Length > 0
            ? (uri with { Host = address.IdnHost.Trim('[', ']'), Port = address.Port > 0 ? address.Port : DefaultPort }, Part("query"))
            : null;
    }

    private MySqlUri With(string name, string value, List<string> problems)
    {
        switch (name)
        {
            case "socket" or "ssl-ca" or "ssl-cert" or "ssl-key" or "password-file" when !Path.IsPathRooted(value):
                problems.Add($"{name}={value} is not an absolute path");
                return this;
            case "socket":
                return this with { Socket = value };
            case "ssl-ca":
                return this with { Authority = value };
            case "ssl-cert":
                return this with { Certificate = value };
            case "ssl-key":
                return this with { Key = value };
            case "password-file":
                return this with { PasswordFile = value };
            case "connect-timeout" when int.TryParse(value, CultureInfo.InvariantCulture, out var seconds) && seconds is > 0 and <= 3600:
                return this with { ConnectTimeout = TimeSpan.FromSeconds(seconds) };
            case "ssl-mode" when Mode(value) is { } mode:
                return this with { Tls = mode };
            case "tls" when GoMode(value) is { } mode:
                return this with { Tls = mode };
            case "connect-timeout":
                problems.Add($"connect-timeout={value} is not a number of seconds from 1 to 3600");
                return this;
            case "ssl-mode":
                problems.Add($"ssl-mode={value} is not one of disabled, preferred, required, verify_ca, verify_identity");
                return this;
            case "tls":
                problems.Add($"tls={value} is not one of true, false, skip-verify, preferred");
                return this;
            default:
                problems.Add($"the parameter {name} is not known");
                return this;
        }
    }

    private static MySqlTls? Mode(string value) => value.ToUpperInvariant() switch
    {
        "DISABLED" => MySqlTls.Disabled,
        "PREFERRED" => MySqlTls.Preferred,
        "REQUIRED" => MySqlTls.Required,
        "VERIFY_CA" => MySqlTls.VerifyCa,
        "VERIFY_IDENTITY" => MySqlTls.VerifyIdentity,
        _ => null,
    };

    private static MySqlTls? GoMode(string value) => value switch
    {
        "true" => MySqlTls.VerifyIdentity,
        "false" => MySqlTls.Disabled,
        "skip-verify" => MySqlTls.Required,
        "preferred" => MySqlTls.Preferred,
        _ => null,
    };

    /// <summary>The data source name of Go's driver: user and password reach to the last @ before the address.</summary>
    [GeneratedRegex(
        @"^[a-z]+://((?<user>[^:]*?)(:(?<password>.*))?@)?(?<net>tcp|unix)\((?<address>[^)]+)\)/(?<database>[^?/]*)(\?(?<query>.*))?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex GoForm();
}
