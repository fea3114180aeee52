namespace Orchestrator.Shared.Model;

/// <summary>A service that has the pages for some statuses: Traefik's middleware <c>errors</c>.</summary>
public sealed record ErrorServiceConfig
{
    /// <summary>The name of one of Traefik's services, with <see cref="NameSuffix"/>. In a proxy's table it is a service's id.</summary>
    public string Service { get => field ?? ""; init; } = "";

    /// <summary>In a proxy's table; null: the one that the program opens.</summary>
    public int? Port { get; init; }

    /// <summary>The path and the query, with <c>{status}</c>, <c>{originalStatus}</c> and <c>{url}</c>.</summary>
    public string Query { get => field ?? "/"; init; } = "/";

    public IReadOnlyList<StatusRange> Statuses { get; init => field = value ?? []; } = [];

    /// <summary>It comes before the forward authentication, so it also gets that service's refusals.</summary>
    public bool CoversLogin { get; init; }

    /// <summary>No name in DNS has it.</summary>
    public static string NameSuffix => "@swarm";

    public bool Covers(int status) => Statuses.Any(range => range.Replacement is null && range.Includes(status));

    /// <summary>The status that the client gets.</summary>
    public int Rewrite(int status) =>
        Statuses.FirstOrDefault(range => range.Replacement is not null && range.Includes(status))?.Replacement ?? status;

    public override string ToString() => $"{Service}{Query} for {string.Join(", ", Statuses)}";
}

/// <param name="Replacement">Null: these statuses get a page. Otherwise those of them that do get this status.</param>
public sealed record StatusRange(int From, int To, int? Replacement)
{
    public bool Includes(int status) => status >= From && status <= To;

    public override string ToString() => FormattableString.Invariant($"{From}-{To}{(Replacement is null ? "" : "=")}{Replacement}");
}
