using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Says which dialect a deploy has chosen, and what that means for a program that exits with 0.</summary>
internal static class DialectLine
{
    internal static DeployNotices Describe(Project project)
    {
        var (file, stack, _) = project;
        if (file.Dialect is not { Reason: { } reason, Value: var dialect })
            return new();
        var other = dialect == Dialect.Swarm ? Dialect.Compose : Dialect.Swarm;
        var ending = file.Services.Where(service => ComposeRules.Has(service.ServiceLabels, ComposeRules.OneShot)).ToList();
        var names = $"Not restarted after exit code 0: {string.Join(", ", ending.Select(service => service.Name))}";
        var (exit, advice) = (dialect == Dialect.Swarm, ending.Count > 0) switch
        {
            (true, true) => ($". {names}", "to restart a service, set \"restart: always\""),
            (true, false) => (". By default, a service is restarted after exit code 0", Change(other)),
            (false, true) => ($". {names}", Change(other)),
            (false, false) => ("", Change(other)),
        };
        return new() { Lines = [$"Stack {stack} uses the dialect {dialect.Name}, because {reason}{exit}; {advice}"] };
    }

    private static string Change(Dialect other) => $"to change the dialect, set \"x-orch: {{dialect: {other.Name}}}\"";
}
