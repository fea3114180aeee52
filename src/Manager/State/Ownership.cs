using Orchestrator.Manager.Volumes.State;

namespace Orchestrator.Manager.State;

/// <summary>
/// The record that a name belongs to a stack. It outlasts the stack's services, as the data and the images on the hosts do. A volume has
/// one owner. An image's repository or a middleware may have several.
/// </summary>
/// <param name="Name">For a volume, the result of <see cref="NameTemplates.Expand"/>.</param>
internal sealed record Ownership(string Kind, string Name, string Stack)
{
    internal const string Volume = "volume", Image = "image", Middleware = "middleware";

    /// <summary>The folder of an ordinary stack in the cluster's registry. The record keeps it from the patterns of deployers.</summary>
    internal const string RegistryFolder = "registry";

    /// <summary>Hosts have long removed the images of older deploys.</summary>
    internal const int MaxDigests = 50;

    /// <summary>For an image: the digests that the stack has deployed under this name, oldest first.</summary>
    public IReadOnlyList<string>? Digests { get; init; }

    /// <summary>A volume's template sorts beside the names that it can yield.</summary>
    internal string Key => $"{Prefix(Kind, Name)}{Name} {Stack}";

    /// <summary>The records of the name. For a volume without a record of its own, those of the names that may mean it too.</summary>
    internal static List<Ownership> Find(ClusterState state, string kind, string name)
    {
        if (!state.HasOwners)
            return [];
        var prefix = Prefix(kind, name);
        var exact = Under($"{prefix}{name} ").ToList();
        return kind != Volume || exact.Count > 0 ? exact : [.. Under(prefix).Where(other => NameTemplates.Overlap(other.Name, name))];

        IEnumerable<Ownership> Under(string start) =>
            state.Owners.From(start).TakeWhile(entry => entry.Key.StartsWith(start, StringComparison.Ordinal)).Select(entry => entry.Value);
    }

    private static string Prefix(string kind, string name) => kind == Volume ? $"{kind} {NameTemplates.Generalize(name)} " : $"{kind} ";
}
