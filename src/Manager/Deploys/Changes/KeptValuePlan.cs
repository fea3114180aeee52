using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Gives the versions of a stack the values of stored variables that the stack runs with today. A rollback takes back code, and a replaced
/// password opens nothing any more. Versions that differ only in such values thus are one release. A service that takes all stored
/// variables also keeps today's set of them.
/// </summary>
/// <remarks>A variable in an image's name chooses the code, so it goes back. Replicas have a rule of their own.</remarks>
internal sealed class KeptValuePlan
{
    private readonly ClusterState state;
    private readonly StackHistory recorded;
    private readonly FieldIndex index;
    private readonly Func<string> newId;
    private readonly List<FilledField> present;
    private readonly HashSet<string> ofImages;
    private readonly List<VariableField> fields = [];
    private readonly List<StoredPayload> created = [];

    /// <param name="history">With its verdicts.</param>
    /// <param name="newId">For a secret or config whose earlier text has never had today's values.</param>
    internal KeptValuePlan(ClusterState state, StackHistory history, Func<string> newId)
    {
        (this.state, recorded, this.newId, index) = (state, history, newId, new(history.Inputs?.Fields ?? []));
        present = [.. StackHistory.ReadItems(state, history.Name).SelectMany(Find)];
        ofImages = (history.Inputs?.Fields ?? []).Where(field => field.Key == SpecValues.ImageKey).SelectMany(field => field.Spans)
            .Select(span => span.Name).ToHashSet(StringComparer.Ordinal);
        History = history.Inputs is not { Fields.Count: > 0 } ? history : history with
        {
            Base = [.. history.Base.Select(Refill)],
            Revisions = [.. history.Revisions.Select(revision => revision with { Changes = [.. revision.Changes.Select(Refill)] })],
        };
    }

    /// <summary>The history with today's values in all versions.</summary>
    internal StackHistory History { get; }

    /// <summary>Null if the version has today's values already.</summary>
    internal KeptValues? For(int number)
    {
        var former = recorded.ItemsAt(number);
        var items = History.ItemsAt(number).Values.Where(item => !ReferenceEquals(item, former[item.Key])).ToList();
        var ids = items.SelectMany(item => ServiceReferences.PayloadsOf(item.Service?.Spec.TaskTemplate).Append(item.Id));
        return items.Count == 0 ? null : new()
        {
            Items = items, Fields = fields,
            Payloads = [.. created.IntersectBy(ids, payload => payload.Id, StringComparer.Ordinal).Select(RetiredPayload.From)],
        };
    }

    /// <summary>For a rollback that keeps today's values: names the variables that do not go back with the version.</summary>
    internal IEnumerable<string> DescribeKept(int number)
    {
        const string Then = ", and deploy that version's files";
        if (ListNames(ListOtherValues(number).Select(old => old.Name)) is [_, ..] names)
            yield return $"the stack keeps today's value of the stored {string.Join(", ", names)}. To change that, run {Set(names)}{Then}";
        foreach (var (service, added, removed) in ListOtherSets(number))
        {
            if (added.Count > 0)
            {
                yield return $"{service} keeps the stored {string.Join(", ", added)}, which that version did not have. "
                    + $"To change that, run {Remove(added)}{Then}";
            }

            if (removed.Count > 0)
            {
                yield return $"{service} does not get the removed {string.Join(", ", removed)} back. "
                    + $"To change that, run {Set(removed)}{Then}";
            }
        }
    }

    /// <summary>For a rollback to the version's own values: names the stored variables that the next deploy would apply again.</summary>
    internal IEnumerable<string> DescribeStillStored(int number)
    {
        var (stored, sets) = (EnvironmentList.ByName(state.StackEnvs.GetValueOrDefault(recorded.Name)?.Env ?? []), ListOtherSets(number));
        var changed = ListOtherValues(number).Where(old => stored.GetValueOrDefault(old.Name) != old.Value).Select(old => old.Name);
        if (ListNames(changed.Concat(sets.SelectMany(set => set.Removed).Except(stored.Keys, StringComparer.Ordinal))) is [_, ..] names)
        {
            yield return $"WARNING: the services get the earlier value of {string.Join(", ", names)}, but that value is not stored. "
                + $"Before the next deploy, run {Set(names)}";
        }

        if (ListNames(sets.SelectMany(set => set.Added).Where(stored.ContainsKey)) is [_, ..] added)
        {
            yield return $"WARNING: the services no longer get {string.Join(", ", added)}, which is still stored. "
                + $"Before the next deploy, run {Remove(added)}";
        }
    }

    private static List<string> ListNames(IEnumerable<string> names) =>
        [.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    private string Set(List<string> names) => Command("set", names.Select(name => $"{name}=VALUE"));

    private string Remove(List<string> names) => Command("rm", names);

    private string Command(string verb, IEnumerable<string> arguments) =>
        $"\"orch stack env {verb} {ShellQuoting.Quote(recorded.Name)} {string.Join(' ', arguments)}\"";

    /// <summary>The version's values that differ from today's.</summary>
    private IEnumerable<(string Name, string Value)> ListOtherValues(int number)
    {
        var former = recorded.ItemsAt(number);
        return from item in For(number)?.Items ?? []
               from text in Find(former[item.Key])
               from span in text.Filled.Spans
               where FindValue(text.Field, span.Name) is { } value && value != text.Filled.ValueOf(span)
               select (span.Name, text.Filled.ValueOf(span));
    }

    /// <summary>The names that today's set of stored variables adds to each of the version's services, or removes from it.</summary>
    private List<(string Service, List<string> Added, List<string> Removed)> ListOtherSets(int number)
    {
        var former = recorded.ItemsAt(number);
        return
        [
            .. from item in For(number)?.Items ?? []
               where item.Service is not null
               let old = ListEntries(former[item.Key].Service!.Spec).Keys
               let kept = ListEntries(item.Service!.Spec).Keys
               select (item.Name, ListNames(kept.Except(old, StringComparer.Ordinal)), ListNames(old.Except(kept, StringComparer.Ordinal))),
        ];
    }

    private IEnumerable<FilledField> Find(StackItem item)
    {
        if (item.Service is { } service)
            return index.Find(service.Spec);
        return state.FindPayload(item.Id) is { } payload && index.Find(payload.Content) is { } text ? [text] : [];
    }

    private StackItem Refill(StackItem item)
    {
        if (item.Service is not { Spec: var spec } revision)
            return RefillPayload(item.Id) is var id && id != item.Id ? item with { Id = id } : item;
        var next = RefillEnvFile(spec, index.Change(spec, Refill));
        var successors = ServiceReferences.PayloadsOf(spec.TaskTemplate).Distinct(StringComparer.Ordinal)
            .Where(id => RefillPayload(id) != id).ToDictionary(id => id, RefillPayload, StringComparer.Ordinal);

        // Today's value may not fit a setting that only the earlier version has.
        var isValid = ReferenceEquals(next, spec) || ServiceSpecValidation.Check(next).Count <= ServiceSpecValidation.Check(spec).Count;
        next = RetiredPayloadSteps.WithSuccessors(isValid ? next : spec, successors);
        return ReferenceEquals(next, spec) ? item : item with { Service = revision with { Spec = next } };
    }

    /// <summary>Gives a version that takes all stored variables today's set of them. Those that it sets itself are its code.</summary>
    /// <param name="next">The version with today's values.</param>
    private ServiceSpec RefillEnvFile(ServiceSpec spec, ServiceSpec next)
    {
        if (index.FindEnvFile(spec)?.Field is not { } envFile || next.TaskTemplate.ContainerSpec is not { } container)
            return next;
        var running = state.ServiceIndex.Named(spec.Name)?.Spec;
        var today = running is null ? null : index.FindEnvFile(running)?.Field;
        var stored = EnvironmentList.ByName(state.StackEnvs.GetValueOrDefault(recorded.Name)?.Env ?? []).Keys;

        // The running service shows the set without its pending changes, but not the names that it sets itself.
        var unknown = today is null ? stored : stored.Intersect(today.OwnNames ?? []);
        var names = unknown.Union(today is null ? [] : ListStoredNames(running!)).ToList();
        var fixedNames = ofImages.Union(envFile.OwnNames ?? []).ToList();
        var entries = ListEntries(next);
        foreach (var name in ListStoredNames(spec).Except(names).Except(fixedNames))
        {
            // The checkout's own .env may have taken the variable over.
            var isInEnvFile = today is not null && today.OwnNames?.Contains(name) != true;
            if (isInEnvFile && ListEntries(running!).TryGetValue(name, out var entry))
                entries[name] = entry;
            else
                entries.Remove(name);
        }

        foreach (var name in names.Except(fixedNames))
        {
            if (FindValue(envFile, name) is not { } value)
                continue;
            var text = new FilledText(entries[name] = $"{name}={value}", [new(name, name.Length + 1, value.Length)]);
            fields.Add(text.ToField(envFile.Owner, SpecValues.EnvKey));
        }

        if (!entries.Values.SequenceEqual(container.Env))
            next = next with { TaskTemplate = next.TaskTemplate with { ContainerSpec = container with { Env = [.. entries.Values] } } };
        fields.Add(VariableField.ForEnvFile(next, envFile.OwnNames));
        return next;
    }

    /// <summary>The variables of the service that have the value of the stored variable of their name.</summary>
    private IEnumerable<string> ListStoredNames(ServiceSpec spec) =>
        from text in index.Find(spec)
        where text.Field is { Key: SpecValues.EnvKey, Spans.Count: 1 }
        let span = text.Field.Spans[0]
        where text.Filled.Text == $"{span.Name}={text.Filled.ValueOf(span)}"
        select span.Name;

    /// <summary>The entries of the environment by name, in the order that a stack file gives them.</summary>
    private static SortedDictionary<string, string> ListEntries(ServiceSpec spec)
    {
        var entries = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in spec.TaskTemplate.ContainerSpec?.Env ?? [])
            entries[entry.Split('=', 2)[0]] = entry;
        return entries;
    }

    /// <summary>The id of the version with today's values.</summary>
    private string RefillPayload(string id)
    {
        if (state.FindPayload(id) is not { } old || index.Find(old.Content) is not { } text)
            return id;
        var data = Refill(text);
        if (data == text.Filled.Text)
            return id;
        var wanted = PayloadSteps.With(old, old.Content.Labels, Encoding.UTF8.GetBytes(data));
        StoredPayload? current = old is Secret ? state.SecretNamed(old.Content.Name) : state.ConfigNamed(old.Content.Name);
        var known = state.RetiredPayloads.Values.Select(retired => retired.Payload).Prepend(current).Concat(created).OfType<StoredPayload>()
            .FirstOrDefault(other => VariableField.OwnerOf(other.Content) == text.Field.Owner
                && PayloadSteps.HasSameContent(other.Content, wanted.Content));
        if (known is null)
            created.Add(known = wanted with { Id = newId() });
        return known.Id;
    }

    private string Refill(FilledField text)
    {
        var refilled = text.Filled.Refill(name => FindValue(text.Field, name));
        if (refilled.Text != text.Filled.Text)
            fields.Add(refilled.ToField(text.Field.Owner, text.Field.Key));
        return refilled.Text;
    }

    /// <summary>
    /// A value that no deploy has applied yet stays pending, unless the stack no longer uses its variable. The rights of a deployer who has
    /// stored a value were checked only for the objects that have it today.
    /// </summary>
    private string? FindValue(VariableField field, string name)
    {
        if (ofImages.Contains(name) || field.Key == SpecValues.ReplicasKey)
            return null;
        var stored = state.StackEnvs.GetValueOrDefault(recorded.Name);
        var own = FindValue(present.Where(text => text.Field.Owner == field.Owner), name);
        if (own is not null || stored?.Authors?.ContainsKey(name) == true)
            return own;
        return FindValue(present, name) ?? EnvironmentList.ByName(stored?.Env ?? []).GetValueOrDefault(name);
    }

    private static string? FindValue(IEnumerable<FilledField> texts, string name) =>
        texts.SelectMany(text => text.Filled.Spans.Where(span => span.Name == name).Select(text.Filled.ValueOf)).FirstOrDefault();
}
