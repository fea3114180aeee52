using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Names the dialect that a deploy has detected, if it decides what happens when one of the services exits with 0.</summary>
internal static class DialectLine
{
    internal static DeployNotices Describe(Project project)
    {
        var (file, stack, _) = project;
        if (file.Dialect is not { IsNewlyDetected: true, Value: var dialect })
            return new();
        var awaited = file.Services.SelectMany(service => service.DependsOn).Where(need => need.Condition == DependencyCondition.Completed);
        var names = file.Services.Where(service => service is { RunsBeforeDeploy: false, RunsAtEveryDeploy: null })
            .Where(service => Has(service, ComposeRules.OneShot) && Has(service, ComposeRules.Recycled) != dialect.LeavesEnded)
            .Select(service => service.Name).Except(awaited.Select(need => need.Service), StringComparer.Ordinal).ToList();
        if (names.Count == 0)
            return new();
        var effect = dialect.LeavesEnded ? "stays stopped" : "after this deploy is restarted";
        return new() { Lines = [$"Stack {stack} has the dialect {dialect.Name}: a service without \"restart\" that exits with 0 {effect} ({FolderText.List(names)})"] };

        static bool Has(ComposeService service, string rule) => ComposeRules.Has(service.ServiceLabels, rule);
    }
}
