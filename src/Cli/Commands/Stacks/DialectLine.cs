using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Says which dialect a deploy has chosen, and what that means for a program that exits with 0.</summary>
internal static class DialectLine
{
    internal static async Task WriteAsync(TerminalWriter output, ComposeFile file, string stack)
    {
        if (file.Dialect is not { Reason: { } reason, Value: var dialect })
            return;
        var other = dialect == Dialect.Swarm ? Dialect.Compose : Dialect.Swarm;
        var advice = $"to change the dialect, set \"x-orch: {{dialect: {other.Name}}}\"";
        await output.WriteLineAsync(
            $"Stack {stack} uses the dialect {dialect.Name}, because {reason}{DescribeExit(file, dialect)}; {advice}");
    }

    private static string DescribeExit(ComposeFile file, Dialect dialect)
    {
        if (dialect == Dialect.Swarm)
            return ". By default, a service is restarted after exit code 0";
        var ending = file.Services.Where(service => ComposeRules.Has(service.ServiceLabels, ComposeRules.OneShot)).ToList();
        return ending.Count == 0 ? "" : $". Not restarted after exit code 0: {string.Join(", ", ending.Select(service => service.Name))}";
    }
}
