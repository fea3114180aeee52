using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// Reads the attributes that BuildKit's clients give to the frontend <c>dockerfile.v0</c>. All mistakes are reported together.
/// </summary>
internal sealed class SolveAttributes
{
    private const string ContextPrefix = "context:";
    private const string SessionPrefix = "local-sessionid:";

    private readonly IReadOnlyDictionary<string, string> all;
    private readonly List<Problem> problems = [];
    private readonly SortedDictionary<string, string> folders = new(StringComparer.Ordinal);
    private readonly List<CacheLocation> caches = [];
    private readonly SortedDictionary<string, string> images = new(StringComparer.Ordinal);
    private ImmutableArray<OciPlatform> platforms = [];
    private ProvenanceOptions? provenance;

    private SolveAttributes(IReadOnlyDictionary<string, string> all) => this.all = all;

    /// <param name="inputs">Results of other builds that a context may name: the ids of images.</param>
    /// <param name="check">Finds the limits and other settings that steps cannot have on this host.</param>
    /// <exception cref="ImageException">An attribute is wrong, or asks for something that orch does not have.</exception>
    internal static SolveAttributes Read(
        IReadOnlyDictionary<string, string> all, IReadOnlyDictionary<string, string> inputs, Func<HostConfig, IReadOnlyList<Problem>> check)
    {
        var read = new SolveAttributes(all);
        read.platforms = Platforms.ParseAll((read.Get("platform") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries), read.problems);
        read.Refuse("requestid", v => v.Length == 0, "orch cannot describe a Dockerfile without building it");
        read.ReadAttestations();
        foreach (var (key, value) in all.Where(a => a.Key.StartsWith(ContextPrefix, StringComparison.Ordinal)))
            read.Context(key[ContextPrefix.Length..].Split("::")[0], value, inputs);
        read.ReadCaches();
        read.Host = read.ReadHost();
        read.problems.AddRange(check(read.Host));
        return read.problems.Count == 0 ? read : throw ImageException.Invalid(string.Join("; ", read.problems));
    }

    /// <summary>The named contexts that are folders of the client.</summary>
    internal ImmutableSortedDictionary<string, string> Folders => folders.ToImmutableSortedDictionary(StringComparer.Ordinal);

    internal string ContextFolder => Get("contextkey") ?? "context";

    internal string DockerfileFolder => Get("dockerfilekey") ?? "dockerfile";

    internal bool HasOwnDockerfile => all.ContainsKey("dockerfilekey");

    private HostConfig Host { get; set; } = new();

    /// <summary>The session that has a folder, if it is not the build's own.</summary>
    internal string? SessionOf(string folder) => Get(SessionPrefix + folder);

    internal BuildRequest ToRequest(IEnumerable<string> allowed) => new()
    {
        Context = Stream.Null,
        DockerfilePath = Get("filename") ?? "Dockerfile",
        Remote = Get("context"),
        BuildArgs = With("build-arg:").ToImmutableSortedDictionary(a => a.Name, string? (a) => a.Value, StringComparer.Ordinal),
        Labels = With("label:").ToImmutableSortedDictionary(a => a.Name, a => a.Value, StringComparer.Ordinal),
        Target = Get("target"),
        Platforms = platforms,
        IsIndex = Get("multi-platform") is "1" or "true",
        Provenance = provenance,
        SourceControl = With("vcs:").Where(v => v.Value.Length > 0)
            .ToImmutableSortedDictionary(v => v.Name, v => v.Value, StringComparer.Ordinal),
        NoCache = all.TryGetValue("no-cache", out var stages) && stages.Length == 0,
        NoCacheStages = [.. (stages ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)],
        Pull = Get("image-resolve-mode") == "pull",
        CacheFrom = [.. caches],
        Contexts = images.ToImmutableSortedDictionary(StringComparer.Ordinal),
        Allowed = [.. allowed],
        Host = Host,
    };

    /// <summary>Reads the requested attestations: <c>attest:TYPE</c>.</summary>
    private void ReadAttestations()
    {
        foreach (var (type, value) in With("attest:"))
        {
            if (type == "provenance")
                provenance = ProvenanceOptions.Parse(value, "attest:provenance", problems);
            else
                problems.Add(new($"attest:{type}", ProvenanceOptions.UnsupportedAttestation));
        }
    }

    private string? Get(string name) => all.TryGetValue(name, out var value) && value.Length > 0 ? value : null;

    private IEnumerable<(string Name, string Value)> With(string prefix) =>
        all.Where(a => a.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(a => (a.Key[prefix.Length..], a.Value));

    private void Refuse(string name, Func<string, bool> isFine, string message)
    {
        if (all.TryGetValue(name, out var value) && !isFine(value))
            problems.Add(new(name, message));
    }

    private void Context(string name, string value, IReadOnlyDictionary<string, string> inputs)
    {
        if (value.StartsWith("local:", StringComparison.Ordinal))
            folders[name] = value["local:".Length..];
        else if (value.StartsWith("input:", StringComparison.Ordinal) && inputs.TryGetValue(value["input:".Length..], out var image))
            images[name] = $"docker-image://{image}";
        else if (value.StartsWith("docker-image://", StringComparison.Ordinal) || RemoteSource.Parse(value) is not null)
            images[name] = value;
        else
            problems.Add(
                new($"{ContextPrefix}{name}",
                    $"'{value}' is not supported: a build context is a folder, a URL, a Git repository or docker-image://NAME"));
    }

    /// <summary>Reads <c>cache-imports</c>, and <c>cache-from</c>, in which older clients list names of images.</summary>
    private void ReadCaches()
    {
        caches.AddRange((Get("cache-from") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(name => new CacheLocation(CacheKind.Registry, name)));
        caches.AddRange(TypedParameter.Read(Get("cache-imports"))
            .Select(cache => CacheLocation.Read(CacheLocation.From, cache.Type, cache.Attributes ?? [], problems)).OfType<CacheLocation>());
    }

    private HostConfig ReadHost() => new()
    {
        NetworkMode = Get("force-network-mode"),
        ExtraHosts = [.. (Get("add-hosts") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(h => h.Replace('=', ':'))],
        Memory = Integer("memory"),
        MemorySwap = Integer("memswap"),
        CpuShares = Integer("cpushares"),
        CpuPeriod = Integer("cpuperiod"),
        CpuQuota = Integer("cpuquota"),
        CpusetCpus = Get("cpusetcpus"),
        CpusetMems = Get("cpusetmems"),
        ShmSize = Integer("shm-size"),
        CgroupParent = Get("cgroup-parent"),
        Ulimits = [.. (Get("ulimit") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Limit)],
    };

    /// <summary><c>NAME=SOFT:HARD</c></summary>
    private Ulimit Limit(string text)
    {
        if (text.Split('=') is [{ Length: > 0 } name, var amounts] && amounts.Split(':') is { Length: 1 or 2 } parts
            && long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var soft)
            && long.TryParse(parts[^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var hard))
            return new() { Name = name, Soft = soft, Hard = hard };
        problems.Add(new("ulimit", $"'{text}' is not of the form NAME=SOFT:HARD"));
        return new();
    }

    private long Integer(string name)
    {
        if (Get(name) is not { } text)
            return 0;
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return number;
        problems.Add(new(name, $"'{text}' is not a whole number"));
        return 0;
    }
}
