using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Turns a failed run of restic into a sentence. Before 0.17 all failures have exit code 1, so the text decides.</summary>
internal static class ResticErrors
{
    private const int MaxDetailLength = 400;

    private static readonly string[] PrunedFileTypes = ["snapshot", "index", "data"];

    /// <param name="redact">Removes the secrets from what restic has written.</param>
    internal static ResticException Describe(ChildExit exit, string repository, Func<string, string> redact)
    {
        var lines = Lines(exit.Errors).Where(line => line != repository).ToList();
        var all = string.Join('\n', lines).Replace(repository, "", StringComparison.Ordinal);
        bool Has(params string[] parts) => parts.Any(part => all.Contains(part, StringComparison.OrdinalIgnoreCase));
        if (Has("wrong password or no key found"))
            return new($"the password does not open {repository}: use the one with which that repository was created");
        if (Has("repository is already locked"))
        {
            return new($"another restic has locked {repository}: wait for its end, or run \"restic unlock\" if it no longer runs")
            {
                Failure = ResticFailure.Locked,
            };
        }

        if (exit.IsTimedOut ? StallsOnMissingBucket(lines) : lines.Exists(IsMissingConfig))
            return new($"there is no repository at {repository}: check its name") { Failure = ResticFailure.NoRepository };

        // Older releases of restic ask for a missing file again and again, which looks like a stall.
        if (lines.Exists(IsMissingFile) && !Has("repository contains errors"))
        {
            var advice = "try again if old snapshots were just being removed, and else see \"restic check\"";
            return new($"a file of {repository} is missing: {advice} (restic: {Detail(exit.Errors, repository, redact)})")
            {
                Failure = ResticFailure.MissingFile,
            };
        }

        var sentence =
            Has("no space left on device", "quota exceeded") ? $"a disk is full: free some space on this node or at {repository}"
            : Has("executable file not found") ? "SFTP needs ssh on this node: install the package openssh-client"
            : Has("Host key verification failed")
                ? $"the host key of {repository} is not in SSH_KNOWN_HOSTS: check the server, and put the output of ssh-keyscan there"
            : Has("Permission denied (", "Load key")
                ? $"{repository} has refused the login: check the user, and that SSH_PRIVATE_KEY is authorized and has no passphrase"
            : Has("Access Denied", "access key ID", "signature we calculated")
                ? $"{repository} has refused the keys: check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and their rights"
            : Has("x509:") ? $"the certificate of {repository} is not trusted: check its name, or put its CA into CA_CERTIFICATE"
            : exit.IsTimedOut || Has("dial tcp", "connection refused", "timed out", "resolve hostname", "no route to host", "unreachable")
                ? $"{repository} does not respond: check that its server runs, and that this node can reach it"
            : Has("ciphertext verification failed", "is damaged", "repository contains errors", "does not match", "invalid data returned")
                ? $"{repository} is damaged: check its storage, and see \"restic check --read-data\""
            : $"restic has failed with exit code {exit.Code} on {repository}";
        return new(lines.Count == 0 ? sentence : $"{sentence} (restic: {Detail(exit.Errors, repository, redact)})");
    }

    /// <summary>The last lines, as one short line.</summary>
    internal static string Detail(string errors, string repository, Func<string, string> redact)
    {
        var detail = redact(string.Join("; ", Lines(errors).Where(line => line != repository).Distinct(StringComparer.Ordinal).TakeLast(3)));
        return ControlCharacters.Escape(detail.Length > MaxDetailLength ? "…" + detail[^MaxDetailLength..] : detail);
    }

    /// <summary>restic asks "Is there a repository…?" also when the back end is away or refuses, so that question proves nothing.</summary>
    private static bool IsMissingConfig(string line) =>
        line.Contains("unable to open config file", StringComparison.Ordinal) && IsNotFound(line);

    /// <summary>restic 0.18 asks for the file <c>config</c> of a missing bucket for 15 minutes. The last response counts.</summary>
    private static bool StallsOnMissingBucket(List<string> lines) =>
        lines.FindLast(line => line.Contains("(<config/", StringComparison.Ordinal)) is { } last
        && last.Contains("bucket does not exist", StringComparison.Ordinal);

    private static bool IsMissingFile(string line) =>
        PrunedFileTypes.Any(type => line.Contains($"Load(<{type}/", StringComparison.Ordinal)) && IsNotFound(line);

    private static bool IsNotFound(string line) =>
        line.Contains("does not exist", StringComparison.Ordinal) || line.EndsWith("no such file or directory", StringComparison.Ordinal);

    private static IEnumerable<string> Lines(string errors) => errors.Replace("\e[2K", "", StringComparison.Ordinal).Split('\n')
        .SelectMany(line => Unwrap(line).Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        .Where(line => !line.StartsWith("Is there a repository", StringComparison.Ordinal)
            && !line.EndsWith("received, cleaning up", StringComparison.Ordinal)
            && !line.EndsWith("context canceled", StringComparison.Ordinal)
            && !line.StartsWith("github.com/", StringComparison.Ordinal) && !line.Contains(".go:", StringComparison.Ordinal) // a stack trace
            && !line.StartsWith("runtime.", StringComparison.Ordinal) && !line.StartsWith("main.", StringComparison.Ordinal)
            && !line.Contains("/runtime/asm_", StringComparison.Ordinal));

    /// <summary>With <c>--json</c>, newer releases write their errors as objects.</summary>
    private static string Unwrap(string line)
    {
        if (!line.StartsWith('{'))
            return line;
        try
        {
            using var json = JsonDocument.Parse(line);
            var inner = json.RootElement.TryGetProperty("error", out var error) && error.ValueKind == JsonValueKind.Object
                ? error
                : json.RootElement;
            return inner.TryGetProperty("message", out var message) ? message.ToString() : line;
        }
        catch (JsonException)
        {
            return line;
        }
    }
}
