namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The messages of one stage of a deploy.</summary>
internal sealed record DeployNotices
{
    /// <summary>Each says what the stage has done. A quiet deploy leaves them out.</summary>
    public IReadOnlyList<string> Lines { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Each refuses the deploy.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <exception cref="CommandException">There are problems: all of them are in the message.</exception>
    internal void RequireNoProblems()
    {
        if (Problems.Count > 0)
            throw new CommandException(string.Join('\n', Problems.Distinct(StringComparer.Ordinal)));
    }

    internal DeployNotices Add(DeployNotices more) =>
        new() { Lines = [.. Lines, .. more.Lines], Warnings = [.. Warnings, .. more.Warnings], Problems = [.. Problems, .. more.Problems] };

    /// <param name="findings">The warnings without their prefix.</param>
    internal static DeployNotices From(IEnumerable<string> findings, IEnumerable<string> problems) =>
        new() { Warnings = [.. findings.Select(finding => $"WARNING: {finding}")], Problems = [.. problems] };
}
