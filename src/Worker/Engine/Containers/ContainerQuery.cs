namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The filters and limit of a list of containers.</summary>
internal sealed record ContainerQuery
{
    /// <summary>The supported filters of <c>GET /containers/json</c>.</summary>
    internal static string[] KnownFilters { get; } =
        ["ancestor", "before", "exited", "expose", "health", "id", "is-task", "label", "name", "network", "publish", "since", "status",
            "volume"];

    /// <summary>False: only running containers, unless a filter selects a status.</summary>
    public bool All { get; init; }

    /// <summary>Shows only so many of the newest containers, including stopped ones, as in Docker.</summary>
    public int? Limit { get; init; }

    /// <summary>
    /// The values of each filter, by its name. Every filter must match. Its values are alternatives, except those of label, before and
    /// since.
    /// </summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Filters { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The filter <c>name</c> matches these too, and the filter <c>id</c> those that are host names.</summary>
    public ReplicaAliases? Aliases { get; init; }

    /// <summary>The IDs of the images that the filter <c>ancestor</c> names, and of the images that were built on them.</summary>
    public IReadOnlySet<string> Descendants { get; init; } = new HashSet<string>();
}

/// <summary>The condition that <see cref="ContainerHost.WaitAsync"/> waits for.</summary>
internal enum WaitCondition
{
    /// <summary>The container's exit; returns at once when it is not running.</summary>
    NotRunning,

    /// <summary>The next exit, also of a container that is not started yet.</summary>
    NextExit,

    /// <summary>The container's removal.</summary>
    Removed,
}

/// <summary>A new container, and warnings for the user.</summary>
internal sealed record CreatedContainer(string Id, IReadOnlyList<string> Warnings);
