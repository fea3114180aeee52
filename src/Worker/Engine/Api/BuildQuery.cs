using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Parses the query of <c>POST /build</c>. All errors are reported together.</summary>
internal sealed class BuildQuery
{
    private const string InSession = "client-session";

    private readonly ApiRequest request;
    private readonly List<Problem> problems = [];

    private BuildQuery(ApiRequest request) => this.request = request;

    /// <summary>Whether the client gives the files through a session.</summary>
    internal static bool HasSession(ApiRequest request) => request.Query("version") == "2";

    /// <param name="check">Finds the limits and other settings that steps cannot have on this host.</param>
    internal static BuildRequest Read(ApiRequest request, Func<HostConfig, IReadOnlyList<Problem>> check)
    {
        var query = new BuildQuery(request);
        var build = query.Build();
        var host = query.Host();
        query.problems.AddRange(check(host));
        if (query.problems.Count == 0)
            return build with { Host = host };
        // Docker's own error message about a platform stays as it is.
        var text = query.problems is [{ Where: "platform" } only] ? only.Message : string.Join("; ", query.problems);
        throw new ApiException(400, text, query.problems);
    }

    private BuildRequest Build()
    {
        var hasSession = HasSession(request);
        Refuse("version", v => v is "" or "1" or "2", "the builder's version is 1 or 2");
        Refuse("remote", v => v.Length == 0 || (hasSession && v == InSession) || RemoteSource.Parse(v) is not null,
            "the context must be a folder, a URL or a Git repository");
        Refuse("squash", v => v is "" or "0" or "false",
            "layers are not squashed: end the Dockerfile with a stage that takes the files with COPY --from");
        Refuse("outputs", v => v.Length == 0 || hasSession,
            "the daemon stores images only: orch build --output writes other results on the client");
        Refuse("sbom", v => v is "" or "0" or "false", ProvenanceOptions.UnsupportedAttestation);
        Refuse("isolation", v => v is "" or "default", "Linux has only the isolation 'default'");
        var contexts = Read("contexts", ModelJson.Type<Dictionary<string, string?>>()) ?? [];
        foreach (var (name, value) in contexts.Where(
            c => RemoteSource.Parse(c.Value ?? "") is null && c.Value?.StartsWith("docker-image://", StringComparison.Ordinal) != true))
            problems.Add(new("contexts", $"{name}={value}: a build context is a folder, a URL, a Git repository or docker-image://NAME"));
        var allowed = Read("allow", ModelJson.Type<IReadOnlyList<string>>()) ?? [];
        foreach (var unknown in allowed.Where(a => a is not ("network.host" or "security.insecure")))
            problems.Add(new("allow", $"unknown permission '{unknown}' (network.host or security.insecure)"));
        return new BuildRequest
        {
            Context = request.Http.Request.Body,
            ContextMark = request.Query(BuildExtras.Mark) is { Length: > 0 } mark ? mark : null,
            Remote = request.Query("remote") is { Length: > 0 } remote and not InSession ? remote : null,
            DockerfilePath = request.Query("dockerfile") is { Length: > 0 } path ? path : "Dockerfile",
            Tags = [.. request.Queries("t").Where(t => t.Length > 0)],
            BuildArgs = Map("buildargs").ToImmutableSortedDictionary(StringComparer.Ordinal),
            Labels = Map("labels").ToImmutableSortedDictionary(l => l.Key, l => l.Value ?? "", StringComparer.Ordinal),
            Target = request.Query("target") is { Length: > 0 } target ? target : null,
            // Docker's client sends one platform, and several in one text are refused in Docker's words. orch's client repeats the
            // parameter.
            Platforms = Platforms.ParseAll(request.Queries("platform").Where(p => p.Length > 0), problems),
            Provenance = request.Query("provenance") is { Length: > 0 } provenance
                ? ProvenanceOptions.Parse(provenance, "provenance", problems)
                : null,
            CacheFrom =
            [
                .. (Read("cachefrom", ModelJson.Type<IReadOnlyList<string>>()) ?? []).OfType<string>() // JSON may contain null
                    .Select(name => new CacheLocation(hasSession ? CacheKind.Registry : CacheKind.Image, name)),
                .. Caches(CacheLocation.From),
            ],
            CacheTo = [.. Caches(CacheLocation.To)],
            IsClassic = !hasSession && request.Query("classic") != "0",
            IsForDeploy = request.Http.Request.Query.ContainsKey(BuildExtras.ForDeploy),
            HasDisposableTags = request.Http.Request.Query.ContainsKey(BuildExtras.DisposableTags),
            IsPreview = request.Http.Request.Query.ContainsKey(BuildExtras.ForPreview),
            ClosesMetadata = request.Http.Request.Query.ContainsKey(BuildExtras.ForPreview),
            NoCache = request.Flag("nocache"),
            Quiet = request.Flag("q"),
            Pull = request.Flag("pull"),
            Credentials = request.AllRegistryCredentials().ToImmutableDictionary(StringComparer.Ordinal),
            Allowed = [.. allowed],
            Contexts = contexts.ToImmutableSortedDictionary(c => c.Key, c => c.Value ?? "", StringComparer.Ordinal),
            SshAgents = (Read("ssh", ModelJson.Type<Dictionary<string, string?>>()) ?? [])
                .ToImmutableDictionary(s => s.Key, s => s.Value ?? "", StringComparer.Ordinal),
            ExtrasLength = Extras(),
            Outputs = hasSession ? Outputs() : null,
        };
    }

    /// <summary>orch's own parameters, with the names and values of buildx's flags.</summary>
    private IEnumerable<CacheLocation> Caches(string flag) => request.Queries(flag).Select(CacheLocation.Fields)
        .Select(fields => CacheLocation.Read(flag, fields.GetValueOrDefault("type"), fields, problems)).OfType<CacheLocation>();

    /// <summary>Null: an image.</summary>
    private ImmutableArray<BuildExport>? Outputs()
    {
        try
        {
            return SolveOutputs.Parse(request.Query("outputs"), [.. request.Queries("t").Where(t => t.Length > 0)]);
        }
        catch (ImageException e)
        {
            problems.Add(new("outputs", e.Message));
            return null;
        }
    }

    private HostConfig Host() => new()
    {
        NetworkMode = request.Query("networkmode"),
        ExtraHosts = [.. request.Queries("extrahosts").SelectMany(ExtraHosts)],
        Memory = ReadInteger("memory"),
        MemorySwap = ReadInteger("memswap"),
        CpuShares = ReadInteger("cpushares"),
        CpuPeriod = ReadInteger("cpuperiod"),
        CpuQuota = ReadInteger("cpuquota"),
        CpusetCpus = request.Query("cpusetcpus"),
        CpusetMems = request.Query("cpusetmems"),
        ShmSize = ReadInteger("shmsize"),
        CgroupParent = request.Query("cgroupparent"),
        Ulimits = Read("ulimits", ModelJson.Type<IReadOnlyList<Ulimit>>()) ?? [],
        SecurityOpt = Read("securityopt", ModelJson.Type<IReadOnlyList<string>>()) ?? [],
    };

    private void Refuse(string name, Func<string, bool> isFine, string message)
    {
        if (request.Query(name) is { } text && !isFine(text))
            problems.Add(new Problem(name, message));
    }

    private int Extras()
    {
        if (request.Http.Request.Headers[BuildExtras.Header].ToString() is not { Length: > 0 } text)
            return 0;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var length) && length <= BuildExtras.MaxBytes)
            return length;
        problems.Add(new(BuildExtras.Header, $"'{text}' is not a length up to {BuildExtras.MaxBytes}"));
        return 0;
    }

    private long ReadInteger(string name)
    {
        if (request.Query(name) is not { Length: > 0 } text)
            return 0;
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return number;
        problems.Add(new(name, $"'{text}' is not a whole number"));
        return 0;
    }

    private Dictionary<string, string?> Map(string name) => Read(name, ModelJson.Type<Dictionary<string, string?>>()) ?? [];

    private T? Read<T>(string name, JsonType<T> type) where T : class
    {
        if (request.Query(name) is not { Length: > 0 } text)
            return null;
        try
        {
            return type.Read(text);
        }
        catch (JsonException e)
        {
            problems.Add(new Problem(name, $"not the expected JSON: {e.Message}"));
            return null;
        }
    }

    /// <summary>A JSON list, or names separated by commas, each <c>name:address</c>.</summary>
    private IEnumerable<string> ExtraHosts(string text)
    {
        if (text is "" or "null")
            return [];
        if (!text.StartsWith('['))
            return text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        try
        {
            return ModelJson.Type<IReadOnlyList<string>>().Read(text) ?? [];
        }
        catch (JsonException e)
        {
            problems.Add(new("extrahosts", $"not a list of name:address: {e.Message}"));
            return [];
        }
    }
}
