using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Formats;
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

    /// <exception cref="ResticException">A line is invalid, or the back end lacks a variable.</exception>
    internal static Dictionary<string, string> Read(BackupAccess access)
    {
        var variables = VariableLines.Read(
            StoredText.Decode(access.Env), Refuse,
                (line, problem) => new ResticException($"line {line} of the secret that 'env' names {problem}"));

        // Without them, restic and ssh would use the identity of the host.
        string[] needed = BackupRepository.IsFolder(access.Repository) ? []
            : BackupRepository.IsSftp(access.Repository) ? [SshKey, SshKnownHosts]
            : [AccessKey, SecretKey];
        return needed.Where(name => string.IsNullOrEmpty(variables.GetValueOrDefault(name))).ToList() is { Count: > 0 } missing
            ? throw new ResticException($"{access.Repository} needs {string.Join(" and ", missing)}: set that in the secret that 'env' names")
            : variables;
    }

    private static string? Refuse(string name) => Known.Contains(name, StringComparer.Ordinal) ? null
        : Spelling.Nearest(name, Known) is { } nearest ? $"sets a variable that is not accepted: did you mean {nearest}?"
        : $"sets a variable that is not accepted: use only {string.Join(", ", Known)}";
}
