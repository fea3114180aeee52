namespace Orchestrator.Shared.Model.Engine;

/// <summary>
/// A list of manifests for several platforms, as <c>orch manifest</c> prepares it. Body of <c>PUT /orch/manifests/{name}</c>.
/// </summary>
public sealed record ManifestList
{
    /// <summary>The list's own name, with its tag.</summary>
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyList<ListedManifest> Manifests { get; init => field = value ?? []; } = [];
}

/// <summary>One manifest of a list. Response of <c>GET /orch/manifests/{name}</c>.</summary>
public sealed record ListedManifest
{
    /// <summary>The name by which it was found in its registry.</summary>
    public string Source { get => field ?? ""; init; } = "";
    public string MediaType { get => field ?? ""; init; } = "";
    public string Digest { get => field ?? ""; init; } = "";
    public long Size { get; init; }
    public string Architecture { get => field ?? ""; init; } = "";
    public string Os { get => field ?? ""; init; } = "";
    public string OsVersion { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> OsFeatures { get; init => field = value ?? []; } = [];
    public string Variant { get => field ?? ""; init; } = "";

    /// <summary>The manifest itself, as the registry has it.</summary>
    public byte[]? Content { get; init; }
}
