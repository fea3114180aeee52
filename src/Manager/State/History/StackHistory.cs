using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Manager.State.History;

/// <summary>A service, secret or config in a version of a stack.</summary>
/// <param name="Id">The id of the service, or of the version of the secret or config. Empty: the revision removes the item.</param>
internal sealed record StackItem(string Kind, string Name, string Id)
{
    internal const string ServiceKind = "service";

    /// <summary>Set for a service. It is a copy, because the stack's history may outlast the service's own.</summary>
    public ServiceRevision? Service { get; init; }

    internal string Key => KeyOf(Kind, Name);

    internal bool IsRemoved => Id.Length == 0;

    internal static StackItem From(ClusterState state, Service service) =>
        new(ServiceKind, service.Spec.Name, service.Id.Value) { Service = ServiceHistory.Read(state, service).Newest };

    internal static string KeyOf(string kind, string name) => $"{kind} {name}";
}

/// <summary>One version of a stack, as its difference from the version before it.</summary>
internal sealed record StackRevision(RevisionStamp Stamp, IReadOnlyList<StackItem> Changes)
{
    public IReadOnlyList<StackItem> Changes { get; init => field = value ?? []; } = Changes ?? [];
}

/// <summary>Consecutive requests of one client for different items of a stack. The stock client deploys a stack in this way.</summary>
/// <param name="At">The time of the last request.</param>
/// <param name="Keys">The items that the requests wrote, also without a difference.</param>
/// <param name="HasRevision">Whether the requests made the newest revision.</param>
internal sealed record RequestSeries(string? By, DateTimeOffset At, IReadOnlyList<string> Keys, bool HasRevision)
{
    public IReadOnlyList<string> Keys { get; init => field = value ?? []; } = Keys ?? [];
}

/// <summary>The newest versions of a stack. Apply derives them from clients' changes, so they add nothing to a log entry.</summary>
/// <param name="Revisions">Oldest first.</param>
internal sealed record StackHistory(string Name, IReadOnlyList<StackRevision> Revisions)
{
    /// <summary>Beyond this size of the changed specs the oldest versions are dropped, down to two.</summary>
    internal const int MaxBytes = 16 << 20;

    private const int MaxFormerTexts = 5;

    public IReadOnlyList<StackRevision> Revisions { get; init => field = value ?? []; } = Revisions ?? [];

    /// <summary>The items before the oldest revision.</summary>
    public IReadOnlyList<StackItem> Base { get; init => field = value ?? []; } = [];

    /// <summary>The requests that a further one may continue.</summary>
    public RequestSeries? Series { get; init; }

    /// <summary>The settings that a rollback keeps make no release. Apply sets it with the first version under such rules.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool KeepsSettings { get; init; }

    /// <summary>The plan of a deploy or a rollback makes it, and Apply only stores it.</summary>
    public StackInputs? Inputs { get; init; }

    /// <summary>The file that was pasted last, also if the stack has changed since.</summary>
    public KeptText? Text { get; init; }

    /// <summary>The files before it, newest first. A rollback makes one of them current again.</summary>
    public IReadOnlyList<KeptText>? FormerTexts { get; init; }

    internal int NewestNumber => Revisions.Count == 0 ? 0 : Revisions[^1].Stamp.Number;

    /// <summary>
    /// Returns the stack's history; it has no revision if there is no such stack. A stack that was deployed while a manager ran an older
    /// release gets a first revision without an author.
    /// </summary>
    internal static StackHistory Read(ClusterState state, string name)
    {
        if (state.StackHistories.TryGetValue(name, out var stored))
            return stored;
        var items = ReadItems(state, name);
        var at = items.Select(m => m.Service?.Stamp.At ?? state.FindPayload(m.Id)!.UpdatedAt).DefaultIfEmpty().Max();
        return new(name, items.Count == 0 ? [] : [new(new(1, at, RevisionCause.Create), items)]);
    }

    /// <summary>The stack as it is now. Secrets and configs have no index by stack, so this passes over all of them.</summary>
    internal static List<StackItem> ReadItems(ClusterState state, string name) =>
    [
        .. state.Secrets.Values.Concat<StoredPayload>(state.Configs.Values)
            .Where(p => p.Content.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) == name)
            .Select(p => new StackItem(p.Noun, p.Content.Name, p.Id)),
        .. state.ServiceIndex.InStack(name).Where(service => !service.IsPruned).Select(service => StackItem.From(state, service)),
    ];

    /// <summary>The items of every version that a history of the stack or of one of its services shows.</summary>
    internal static IEnumerable<StackItem> ListKept(ClusterState state, string stack)
    {
        var history = Read(state, stack);
        var ofServices = from service in state.ServiceIndex.InStack(stack)
                         let own = ServiceHistory.Read(state, service)
                         from revision in own.Revisions.Append(own.Newest with { Spec = own.Base ?? service.Spec })
                         select new StackItem(StackItem.ServiceKind, service.Spec.Name, service.Id.Value) { Service = revision };
        return [.. history.Base, .. history.KeptItems(), .. ReadItems(state, stack), .. ofServices];
    }

    internal StackHistory WithFormerText(KeptText? text)
    {
        if (text is null || text.StackDigest == Text?.StackDigest)
            return this;
        var others = (FormerTexts ?? []).Where(former => former.StackDigest != text.StackDigest);
        return this with { FormerTexts = [.. others.Prepend(text).Take(MaxFormerTexts)] };
    }

    internal bool Has(int number) => Revisions.Any(r => r.Stamp.Number == number);

    internal GitCommit? CommitOf(int number) => Revisions.FirstOrDefault(r => r.Stamp.Number == number)?.Stamp.Commit;

    /// <summary>The items after the revisions up to this number, by <see cref="StackItem.Key"/>.</summary>
    internal SortedDictionary<string, StackItem> ItemsAt(int number)
    {
        var items = new SortedDictionary<string, StackItem>(StringComparer.Ordinal);
        foreach (var item in Base.Concat(Revisions.TakeWhile(r => r.Stamp.Number <= number).SelectMany(r => r.Changes)))
        {
            if (item.IsRemoved)
                items.Remove(item.Key);
            else
                items[item.Key] = item;
        }

        return items;
    }

    /// <summary>The items that a rollback can bring back. Those that only <see cref="Base"/> has are not among them.</summary>
    internal IEnumerable<StackItem> KeptItems() => Revisions.Count == 0
        ? []
        : ItemsAt(Revisions[0].Stamp.Number).Values.Concat(Revisions.Skip(1).SelectMany(r => r.Changes).Where(m => !m.IsRemoved));

    /// <summary>Drops the oldest versions beyond the limits.</summary>
    /// <param name="listKept">Finds the numbers of the versions that stay, however old they are.</param>
    internal StackHistory Trim(Func<StackHistory, IReadOnlyCollection<int>> listKept)
    {
        var (next, kept) = (this, IsOverLimit ? listKept(this) : []);
        while (next.IsOverLimit && next.Revisions.SkipLast(1).FirstOrDefault(r => !kept.Contains(r.Stamp.Number)) is { } oldest)
            next = next.Without(oldest);
        return next;
    }

    private bool IsOverLimit => Revisions.Count > ServiceHistory.MaxRevisions
        || (Revisions.Count > 2 && Revisions.SelectMany(r => r.Changes).Sum(m => m.Service?.Bytes ?? 0L) > MaxBytes);

    /// <summary>The next version takes over the differences, or the base does if the version is the oldest.</summary>
    private StackHistory Without(StackRevision dropped)
    {
        var (number, rest) = (dropped.Stamp.Number, Revisions.Where(r => !ReferenceEquals(r, dropped)).ToList());
        var at = rest.FindIndex(r => r.Stamp.Number > number);
        if (at == 0)
            return this with { Base = [.. ItemsAt(number).Values], Revisions = rest };
        var earlier = ItemsAt(number - 1);
        var changes = rest[at].Changes.UnionBy(dropped.Changes, item => item.Key, StringComparer.Ordinal)
            .Where(item => !item.IsRemoved || earlier.ContainsKey(item.Key));
        rest[at] = rest[at] with { Changes = [.. changes.OrderBy(item => item.Key, StringComparer.Ordinal)] };
        return this with { Revisions = rest };
    }
}
