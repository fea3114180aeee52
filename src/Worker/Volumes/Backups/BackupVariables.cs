using System.Text;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// Reads the secret that a backup policy names as <c>env</c>. restic runs as root, and some variables would make it run other programs,
/// so only those that the back ends need are accepted.
/// </summary>
internal static class BackupVariables
{
    internal const string SshKey = "SSH_PRIVATE_KEY";
    internal const string SshKnownHosts = "SSH_KNOWN_HOSTS";
    internal const string CaCertificate = "CA_CERTIFICATE";

    private const string AccessKey = "AWS_ACCESS_KEY_ID";
    private const string SecretKey = "AWS_SECRET_ACCESS_KEY";
    private const string SessionToken = "AWS_SESSION_TOKEN";

    /// <summary>The variables that restic gets as they are. It gets the others as files.</summary>
    internal static readonly IReadOnlyList<string> PassedOn =
    [
        AccessKey, SecretKey, SessionToken, "AWS_DEFAULT_REGION", "AWS_REGION", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY",
        "RESTIC_COMPRESSION", "RESTIC_PACK_SIZE",
    ];

    /// <summary>The variables whose values are removed from restic's messages.</summary>
    internal static readonly IReadOnlyList<string> Confidential = [AccessKey, SecretKey, SessionToken, "HTTP_PROXY", "HTTPS_PROXY"];

    private static readonly string[] Known = [.. PassedOn, SshKey, SshKnownHosts, CaCertificate];

    /// <summary>A value may span lines if it is in quotes, or is PEM. Messages name lines by number: any part may be a secret.</summary>
    /// <exception cref="ResticException">A line is invalid, or the back end lacks a variable.</exception>
    internal static Dictionary<string, string> Read(BackupAccess access)
    {
        var lines = InputFile.Text(access.Env).Split('\n', StringSplitOptions.TrimEntries);
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var at = 0; at < lines.Length; at++)
        {
            if (lines[at] is "" or ['#', ..])
                continue;
            var line = lines[at].StartsWith("export ", StringComparison.Ordinal) ? lines[at]["export ".Length..] : lines[at];
            if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var first])
                throw Invalid(at, "is not NAME=VALUE: put a value of several lines in quotes");
            if (!Known.Contains(name, StringComparer.Ordinal))
            {
                throw Invalid(at, Spelling.Nearest(name, Known) is { } nearest
                    ? $"sets a variable that is not accepted: did you mean {nearest}?"
                    : $"sets a variable that is not accepted: use only {string.Join(", ", Known)}");
            }

            variables[name] = ReadValue(first, lines, ref at);
            if (variables[name].Contains('\0', StringComparison.Ordinal))
                throw Invalid(at, "contains a NUL character");
        }

        // Without them, restic and ssh would use the identity of the host.
        string[] needed = BackupRepository.IsFolder(access.Repository) ? []
            : BackupRepository.IsSftp(access.Repository) ? [SshKey, SshKnownHosts]
            : [AccessKey, SecretKey];
        return needed.Where(name => string.IsNullOrEmpty(variables.GetValueOrDefault(name))).ToList() is { Count: > 0 } missing
            ? throw new ResticException($"{access.Repository} needs {string.Join(" and ", missing)}: set that in the secret that 'env' names")
            : variables;
    }

    private static string ReadValue(string first, string[] lines, ref int at)
    {
        var (begin, value) = (at, new StringBuilder(first));
        if (first is [('"' or '\'') and var quote, ..])
        {
            while (value.Length < 2 || value[^1] != quote)
                value.Append('\n').Append(++at < lines.Length ? lines[at] : throw Invalid(begin, "opens a quote that is not closed"));
            return value.ToString(1, value.Length - 2);
        }

        while (first.StartsWith("-----BEGIN", StringComparison.Ordinal) && !IsEndOfPem(lines, at))
            value.Append('\n').Append(++at < lines.Length ? lines[at] : throw Invalid(begin, "begins PEM that has no END line"));
        return value.ToString();
    }

    private static bool IsEndOfPem(string[] lines, int at) => lines[at].StartsWith("-----END", StringComparison.Ordinal)
        && (at + 1 == lines.Length || !lines[at + 1].StartsWith("-----BEGIN", StringComparison.Ordinal));

    private static ResticException Invalid(int index, string problem) => new($"line {index + 1} of the secret that 'env' names {problem}");
}
