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
        var advice = $"\"x-orch: {{dialect: {other.Name}}}\" changes that";
        await output.WriteLineAsync(
            $"Stack {stack} has the dialect {dialect.Name}, because {reason}{DescribeExit(file, dialect)}; {advice}");
    }

    private static string DescribeExit(ComposeFile file, Dialect dialect)
    {
        if (dialect == Dialect.Swarm)
            return ". By default, a service starts again after an exit with 0";
        var ending = file.Services.Where(service => ComposeRules.Has(service.ServiceLabels, ComposeRules.OneShot)).ToList();
        return ending.Count == 0 ? "" : $". An exit with 0 ends {string.Join(", ", ending.Select(service => service.Name))}";
    }
}
