using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Says which dialect a deploy has detected, and what that means for a program that exits with 0.</summary>
internal static class DialectLine
{
    internal static DeployNotices Describe(Project project)
    {
        var (file, stack, _) = project;
        if (file.Dialect is not { IsNewlyDetected: true, Value: var dialect })
            return new();
        var ending = file.Services.Where(service => ComposeRules.Has(service.ServiceLabels, ComposeRules.OneShot)).ToList();
        var (program, usual) = dialect == Dialect.Swarm ? ("Swarm", ": a service restarts after exit code 0") : ("Compose", "");
        var exit = ending.Count > 0 ? $": without \"restart\", exit code 0 ends {FolderText.List(ending.Select(one => one.Name))}" : usual;
        return new() { Lines = [$"Stack {stack} uses {program}'s defaults (x-orch.dialect){exit}"] };
    }
}
