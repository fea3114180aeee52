using System.Runtime.CompilerServices;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Masking;

/// <summary>
/// Reads the values of variables out of a stack's kept versions. Tasks and their logs have them after the variable has changed, and
/// the cluster needs no list of former values.
/// </summary>
internal static class DeployedValues
{
    /// <summary>Only a deploy or a rollback brings other values, and each makes a new history.</summary>
    private static readonly ConditionalWeakTable<StackHistory, List<KeyValuePair<string, string>>> Known = [];

    internal static List<KeyValuePair<string, string>> List(ClusterState state, string stack) =>
        state.StackHistories.GetValueOrDefault(stack) is { Inputs: { } inputs } history && HasValues(inputs)
            ? Known.GetValue(history, _ => Read(state, stack, new([.. inputs.Fields, .. inputs.LocalFields ?? []])))
            : [];

    private static bool HasValues(StackInputs inputs) =>
        inputs is { Digests.Count: > 0 } or { LocalFields: not null } || inputs.Fields.Any(field => field.Spans.Count > 0);

    private static List<KeyValuePair<string, string>> Read(ClusterState state, string stack, FieldIndex index) =>
    [
        .. StackHistory.ListKept(state, stack).DistinctBy(item => item.Service?.Spec ?? (object)item.Id)
            .SelectMany(item => item.Service is { Spec: var spec } ? Read(spec, index) : Read(state.FindPayload(item.Id), index))
            .Distinct(),
    ];

    private static IEnumerable<KeyValuePair<string, string>> Read(StoredPayload? payload, FieldIndex index) =>
        payload is not null && index.Find(payload.Content) is { } data ? data.Filled.ListValues() : [];

    /// <summary>The record of an <c>env_file</c> does not say which of its variables were stored, so all of them count.</summary>
    private static IEnumerable<KeyValuePair<string, string>> Read(ServiceSpec spec, FieldIndex index) =>
        index.Find(spec).SelectMany(text => text.Field.Key == VariableField.EnvFileKey
            ? EnvironmentList.ByName(spec.TaskTemplate.ContainerSpec?.Env ?? []).ExceptBy(text.Field.OwnNames ?? [], pair => pair.Key)
            : text.Filled.ListValues());
}
