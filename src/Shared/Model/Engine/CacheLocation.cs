using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>The kind of storage that a build imports its cache from or exports it to.</summary>
public enum CacheKind
{
    /// <summary>An image that the daemon's host has, or the one that is being built (<c>type=inline</c>).</summary>
    Image,

    Registry,

    /// <summary>A folder of the client, in the OCI image layout.</summary>
    Folder,
}

/// <summary>The location of a build cache, which holds the results of steps: one <c>--cache-from</c> or <c>--cache-to</c>.</summary>
/// <param name="Name">The name of the image or the folder.</param>
public sealed record CacheLocation(CacheKind Kind, string Name)
{
    public const string From = "cache-from";
    public const string To = "cache-to";

    /// <summary>The cache has the steps of all stages (<c>mode=max</c>), not only the layers of the result.</summary>
    public bool HasAllStages { get; init; }

    /// <summary>The build succeeds even if the cache cannot be written (<c>ignore-error=true</c>).</summary>
    public bool IsOptional { get; init; }

    /// <summary>The manifest to read in a folder. The client finds it by its tag.</summary>
    public string Digest { get; init; } = "";

    /// <summary>Splits <c>type=local,dest=cache</c>. A name alone means a registry.</summary>
    public static Dictionary<string, string> Fields(string text)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var one in CsvField.Split(text.Contains('=') ? text : $"type=registry,ref={text}"))
            fields[one.Key.ToLowerInvariant()] = one.Value ?? "";
        return fields;
    }

    /// <summary>Null: a problem was added, or there is nothing to read. Like BuildKit, this passes over unknown fields.</summary>
    /// <param name="flag"><see cref="From"/> or <see cref="To"/>.</param>
    public static CacheLocation? Read(string flag, string? type, IReadOnlyDictionary<string, string> fields, ICollection<Problem> problems)
    {
        var before = problems.Count;
        var naming = type == "registry" ? "ref" : flag == To ? "dest" : "src";
        var (name, mode) = (fields.GetValueOrDefault(naming, ""), fields.GetValueOrDefault("mode", "min"));
        if (type == "inline")
            return flag == To ? new(CacheKind.Image, "") : null;
        if (type is not ("registry" or "local"))
            problems.Add(new(flag, $"type={type} is not supported: the types are registry, local and inline"));
        else if (name.Length == 0)
            problems.Add(new(flag, $"type={type} needs {naming}"));
        if (mode is not ("min" or "max"))
            problems.Add(new(flag, $"mode={mode} must be min or max"));
        return problems.Count > before ? null : new(type == "local" ? CacheKind.Folder : CacheKind.Registry, name)
        {
            HasAllStages = mode == "max",
            IsOptional = fields.GetValueOrDefault("ignore-error") is "true" or "1",
            Digest = fields.GetValueOrDefault("digest", ""),
        };
    }
}
