using System.Runtime.CompilerServices;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Masking;

/// <summary>
/// Reads the values of variables out of a stack's kept versions. Tasks and their logs have them after the variable has changed. Logs
/// also outlast those versions, so each deploy records the values that it ends.
/// </summary>
internal static class DeployedValues
{
    /// <summary>The limits of <see cref="StackInputs.FormerValues"/>. The values of secrets' names are the last to be forgotten.</summary>
    private const int MaxFormer = 200, MaxFormerCharacters = 64 << 10;

    /// <summary>Only a deploy or a rollback brings other values, and each makes a new history.</summary>
    private static readonly ConditionalWeakTable<StackHistory, List<KeyValuePair<string, string>>> Known = [];

    internal static List<KeyValuePair<string, string>> List(ClusterState state, string stack) =>
        state.StackHistories.GetValueOrDefault(stack) is { Inputs: { } inputs } history && HasValues(inputs)
            ? Known.GetValue(history, _ => [.. Read(state, StackHistory.ListKept(state, stack), inputs).Union(ListFormer(inputs))])
            : [];

    /// <summary>Plans the <see cref="StackInputs.FormerValues"/> that a deploy or a rollback stores. Null if it stores no value.</summary>
    /// <param name="next">The stack's inputs after it.</param>
    internal static List<string>? PlanFormer(ClusterState before, ClusterState after, string stack, StackInputs next)
    {
        var (former, characters) = (new List<string>(), 0);
        var inputs = before.StackHistories.GetValueOrDefault(stack)?.Inputs ?? new();
        var ended = Read(before, StackHistory.ReadItems(before, stack), inputs).Union(ListFormer(inputs)).Union(List(before, stack))
            .Except(Read(after, StackHistory.ReadItems(after, stack), next));
        foreach (var (name, value) in ended.OrderByDescending(pair => SecretNames.IsSecret(pair.Key)))
        {
            var entry = $"{name}={value}";
            var fits = former.Count < MaxFormer && characters + entry.Length <= MaxFormerCharacters;
            if (!fits || value.Length < ValueMask.MinLength)
                continue;
            former.Add(entry);
            characters += entry.Length;
        }

        return former.Count == 0 ? null : former;
    }

    private static bool HasValues(StackInputs inputs) =>
        inputs is { Digests.Count: > 0 } or { LocalFields: not null } or { FormerValues: not null }
        || inputs.Fields.Any(field => field.Spans.Count > 0);

    private static IEnumerable<KeyValuePair<string, string>> ListFormer(StackInputs inputs) =>
        (inputs.FormerValues ?? []).SelectMany(entry => EnvironmentList.ByName([entry]));

    private static IEnumerable<KeyValuePair<string, string>> Read(ClusterState state, IEnumerable<StackItem> items, StackInputs inputs)
    {
        var index = new FieldIndex([.. inputs.Fields, .. inputs.LocalFields ?? []]);
        return items.DistinctBy(item => item.Service?.Spec ?? (object)item.Id)
            .SelectMany(item => item.Service is { Spec: var spec } ? Read(spec, index) : Read(state.FindPayload(item.Id), index));
    }

    private static IEnumerable<KeyValuePair<string, string>> Read(StoredPayload? payload, FieldIndex index) =>
        payload is not null && index.Find(payload.Content) is { } data ? data.Filled.ListValues() : [];

    /// <summary>The record of an <c>env_file</c> does not say which of its variables were stored, so all of them count.</summary>
    private static IEnumerable<KeyValuePair<string, string>> Read(ServiceSpec spec, FieldIndex index) =>
        index.Find(spec).SelectMany(text => text.Field.Key == VariableField.EnvFileKey
            ? EnvironmentList.ByName(spec.TaskTemplate.ContainerSpec?.Env ?? []).ExceptBy(text.Field.OwnNames ?? [], pair => pair.Key)
            : text.Filled.ListValues());
}
