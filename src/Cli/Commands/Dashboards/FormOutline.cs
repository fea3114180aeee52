using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>Reads what a form asks about a stack's files. They may be unfinished, so their problems are left to the dry run.</summary>
internal static class FormOutline
{
    /// <param name="variables">Null while the stack has no name.</param>
    internal static StackOutline Read(ComposeInputs inputs, StoredVariables? variables)
    {
        inputs = inputs with { SkipsChecks = true };
        var services = ComposeReader.Merge(inputs with { KeepsVariables = true }).Source?.Find("services")?.Value as MappingNode;
        var ordered = (services?.Entries ?? []).OrderBy(service => (service.Value as MappingNode)?.Find("ports") is null);
        var unset = ComposeReader.Read(variables?.AddTo(inputs) ?? inputs).Unset;
        return new() { Services = [.. ordered.Select(service => service.Key)], Unset = [.. unset], Stored = [.. variables?.Used ?? []] };
    }
}
