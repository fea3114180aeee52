using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Finds the Git commit that a deploy records in the stack's history.</summary>
internal static class StackCommit
{
    private const string HeadPrefix = "# branch.oid ";

    /// <summary>Null without git, and outside of a checkout.</summary>
    /// <param name="folder">The folder of the stack's file.</param>
    /// <exception cref="CommandException">The variable holds no hash.</exception>
    internal static GitCommit? Find(Shell shell, string folder) =>
        (FromVariable(shell) ?? FromCheckout(shell, folder)) is { } commit ? commit.WithSubject(ReadSubject(shell, folder, commit)) : null;

    /// <summary>Reads the output of <c>git status --porcelain=v2 --branch</c>. Null: the checkout has no commit.</summary>
    internal static GitCommit? Parse(string status)
    {
        var lines = status.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var id = Array.Find(lines, line => line.StartsWith(HeadPrefix, StringComparison.Ordinal))?[HeadPrefix.Length..];
        return GitCommit.IsValidId(id) ? new(id!, Array.Exists(lines, line => line[0] != '#')) : null;
    }

    private static GitCommit? FromVariable(Shell shell) => shell.Environment.GetValueOrDefault(GitCommit.Variable) switch
    {
        null or "" => null,
        var id when GitCommit.IsValidId(id) => new(id),
        var other => throw new CommandException($"{GitCommit.Variable} is '{other}': expected {GitCommit.Syntax}"),
    };

    private static string? ReadSubject(Shell shell, string folder, GitCommit commit) => shell.FindProgram("git") is { } git
        ? LocalProgram.Ask(git, ["log", "-1", "--no-show-signature", "--format=%s", commit.Id, "--"], folder)?.Trim()
        : null;

    private static GitCommit? FromCheckout(Shell shell, string folder)
    {
        // A new file counts as a change whatever the user's settings are, because a build copies the file.
        string[] arguments = ["--no-optional-locks", "status", "--porcelain=v2", "--branch", "--untracked-files=normal"];
        return shell.FindProgram("git") is { } git && LocalProgram.Ask(git, arguments, folder) is { } status ? Parse(status) : null;
    }
}
