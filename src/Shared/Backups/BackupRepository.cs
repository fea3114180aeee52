using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Backups;

/// <summary>
/// The names of repositories that orch passes to restic. restic runs as root, and has back ends that start programs, so all but three
/// forms are refused.
/// </summary>
public static class BackupRepository
{
    private const int MaxLength = 1024;
    private const string Forms = "an absolute folder, sftp:USER@HOST:/PATH or s3:https://HOST/BUCKET";

    /// <summary>Stands for the name in a status, which viewers may read.</summary>
    public static string Digest(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name.TrimEnd('/'))), 0, 6);

    public static bool IsFolder(string name) => name.StartsWith('/');

    public static bool IsSftp(string name) => name.StartsWith("sftp:", StringComparison.Ordinal);

    /// <summary>The server of a valid SFTP repository.</summary>
    public static (string User, string Host, string Port) SftpServer(string name)
    {
        var server = name.StartsWith("sftp://", StringComparison.Ordinal) ? name["sftp://".Length..].Split('/')[0] : name.Split(':')[1];
        var (user, address) = SplitUser(server);
        var (host, port) = SplitPort(address);
        return (user, host.Trim('[', ']'), port ?? "22");
    }

    /// <summary>The reason why the name is refused, or null. It does not repeat the name, which may hold a password.</summary>
    public static string? FindProblem(string name) => name switch
    {
        "" => $"the repository is missing: give {Forms}",
        { Length: > MaxLength } => $"the repository is longer than {MaxLength} characters",
        _ when name.Any(ControlCharacters.Includes) => "the repository must not contain control characters",
        _ when name.Contains("{{", StringComparison.Ordinal) =>
            "the repository cannot be a template: several volumes can share one repository",
        ['/', ..] => name.Trim('/', '.').Length == 0 || name.Split('/').Contains("..") ? "the folder must not be / or contain '..'" : null,
        ['s', 'f', 't', 'p', ':', '/', '/', .. var url] => FindSftpProblem(url.Split('/', 2)),
        ['s', 'f', 't', 'p', ':', .. var rest] => FindSftpProblem(rest.Split(':', 2)),
        ['s', '3', ':', .. var rest] => FindS3Problem(rest),
        _ => $"the repository must be {Forms}",
    };

    private static string? FindSftpProblem(string[] parts)
    {
        const string Expected = "expected sftp:USER@HOST:/PATH, or sftp://USER@HOST:PORT//PATH";
        if (parts is not [var server, { Length: > 0 } path])
            return $"the repository has no path: {Expected}";
        var (user, host) = SplitUser(server);
        if (user.Contains(':', StringComparison.Ordinal) || (!server.Contains('@', StringComparison.Ordinal) && HasLogin(path)))
            return "the repository must not contain a password: put SSH_PRIVATE_KEY into the secret that 'env' names";
        if (!IsWord(user) || !IsServer(host))
            return $"the repository has an invalid user, host or port: {Expected}";
        return path.StartsWith('~') ? "SFTP does not expand '~': a relative path begins in the user's home" : null;
    }

    private static string? FindS3Problem(string address)
    {
        if (HasLogin(address.Replace("//", "", StringComparison.Ordinal)))
            return "the repository must not contain keys: put AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY into the secret that 'env' names";
        var rest = address.Split("://", 2) is ["http" or "https", var url] ? url : address;
        return rest.Split('/') is [var host, var bucket, ..] && IsServer(host) && IsWord(bucket)
            ? null
            : "the repository has no valid host and bucket: expected s3:https://HOST[:PORT]/BUCKET[/PATH]";
    }

    private static bool HasLogin(string address) => address.Split('/')[0].Contains('@', StringComparison.Ordinal);

    private static (string User, string Address) SplitUser(string server) =>
        server.Split('@', 2) is [var user, var address] ? (user, address) : ("root", server);

    private static (string Host, string? Port) SplitPort(string address) =>
        address.LastIndexOf(':') is var colon && colon > address.LastIndexOf(']')
            ? (address[..colon], address[(colon + 1)..])
            : (address, null);

    private static bool IsServer(string server)
    {
        var (host, port) = SplitPort(server);
        return (port is null || ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            && (host is ['[', .. { Length: > 0 } address, ']']
                ? address.All(c => char.IsAsciiHexDigit(c) || c is ':' or '.')
                : IsWord(host));
    }

    /// <summary>ssh would take a leading dash for an option.</summary>
    private static bool IsWord(string word) =>
        word is [not '-', ..] && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');
}
