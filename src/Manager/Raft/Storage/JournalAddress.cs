using Orchestrator.Manager.Raft.Storage.Postgres;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Checks the server's address in <c>--journal</c>.</summary>
public static class JournalAddress
{
    /// <summary>Every problem of the address. The messages never contain the password.</summary>
    public static IReadOnlyList<string> Problems(string text)
    {
        IReadOnlyList<string> problems;
        if (MySqlUri.IsMySql(text))
            _ = MySqlUri.TryRead(text, out _, out problems);
        else if (text.StartsWith("postgres", StringComparison.Ordinal))
            _ = PostgresUri.TryRead(text, out _, out problems);
        else
            problems = ["it has to be postgres://USER@HOST[:PORT]/DATABASE or mysql://USER@HOST[:PORT]/DATABASE"];
        return problems;
    }

    /// <summary>The problems of the address, or what this host lacks to use such a server.</summary>
    public static IReadOnlyList<string> ProblemsOnThisHost(string text) =>
        Problems(text) is { Count: > 0 } problems ? problems
        : MySqlUri.IsMySql(text) && SidecarProcess.UnavailableReason is { } reason ? [reason]
        : [];
}
