using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>Compares the members of every response and every body with the Engine API's own description.</summary>
public sealed class SpecPropertyTests
{
    internal static readonly Dictionary<string, Type> Responses = new()
    {
        ["GET /containers/json"] = typeof(IReadOnlyList<ContainerSummary>),
        ["POST /containers/create"] = typeof(ContainerCreateReply),
        ["GET /containers/{id}/json"] = typeof(ContainerInspect),
        ["GET /containers/{id}/top"] = typeof(ContainerTopReply),
        ["GET /containers/{id}/changes"] = typeof(IReadOnlyList<FilesystemChange>),
        ["GET /containers/{id}/stats"] = typeof(ContainerStats),
        ["POST /containers/{id}/update"] = typeof(ContainerUpdateReply),
        ["POST /containers/{id}/wait"] = typeof(ContainerWaitReply),
        ["POST /containers/prune"] = typeof(ContainerPruneReply),
        ["GET /images/json"] = typeof(IReadOnlyList<ImageSummary>),
        ["POST /build/prune"] = typeof(BuildPruneReply),
        ["GET /images/{name}/json"] = typeof(ImageInspect),
        ["GET /images/{name}/history"] = typeof(IReadOnlyList<ImageHistoryItem>),
        ["DELETE /images/{name}"] = typeof(IReadOnlyList<ImageDeleteItem>),
        ["GET /images/search"] = typeof(IReadOnlyList<ImageSearchResult>),
        ["POST /images/prune"] = typeof(ImagePruneReply),
        ["POST /auth"] = typeof(RegistryLoginReply),
        ["GET /info"] = typeof(InfoReply),
        ["GET /version"] = typeof(VersionReply),
        ["POST /commit"] = typeof(IdReply),
        ["GET /events"] = typeof(EventMessage),
        ["GET /system/df"] = typeof(DiskUsageReply),
        ["POST /containers/{id}/exec"] = typeof(IdReply),
        ["GET /exec/{id}/json"] = typeof(ExecInspect),
        ["GET /volumes"] = typeof(VolumeListReply),
        ["POST /volumes/create"] = typeof(Volume),
        ["GET /volumes/{name}"] = typeof(Volume),
        ["POST /volumes/prune"] = typeof(VolumePruneReply),
        ["GET /networks"] = typeof(IReadOnlyList<Network>),
        ["GET /networks/{id}"] = typeof(Network),
        ["POST /networks/create"] = typeof(NetworkCreateReply),
        ["POST /networks/prune"] = typeof(NetworkPruneReply),
        ["GET /nodes"] = typeof(IReadOnlyList<Node>),
        ["GET /nodes/{id}"] = typeof(Node),
        ["GET /swarm"] = typeof(Swarm),
        ["POST /swarm/init"] = typeof(string),
        ["GET /swarm/unlockkey"] = typeof(UnlockKeyReply),
        ["GET /services"] = typeof(IReadOnlyList<Service>),
        ["POST /services/create"] = typeof(ServiceCreateReply),
        ["GET /services/{id}"] = typeof(Service),
        ["POST /services/{id}/update"] = typeof(ServiceUpdateReply),
        ["GET /tasks"] = typeof(IReadOnlyList<ServiceTask>),
        ["GET /tasks/{id}"] = typeof(ServiceTask),
        ["GET /secrets"] = typeof(IReadOnlyList<Secret>),
        ["GET /secrets/{id}"] = typeof(Secret),
        ["GET /configs"] = typeof(IReadOnlyList<Config>),
        ["GET /configs/{id}"] = typeof(Config),
        ["GET /plugins"] = typeof(IReadOnlyList<InstalledPlugin>),
        ["GET /plugins/{name}/json"] = typeof(InstalledPlugin),
        ["DELETE /plugins/{name}"] = typeof(InstalledPlugin),
        ["GET /plugins/privileges"] = typeof(IReadOnlyList<PluginPrivilege>),
        ["GET /distribution/{name}/json"] = typeof(DistributionReply),
    };

    private static readonly Dictionary<string, Type> Bodies = new()
    {
        ["POST /containers/create"] = typeof(ContainerCreateRequest),
        ["POST /containers/{id}/update"] = typeof(ContainerUpdateRequest),
        ["POST /auth"] = typeof(RegistryAuth),
        ["POST /commit"] = typeof(ContainerCreateRequest),
        ["POST /containers/{id}/exec"] = typeof(ExecCreateRequest),
        ["POST /exec/{id}/start"] = typeof(ExecStartRequest),
        ["POST /volumes/create"] = typeof(VolumeCreateRequest),
        ["PUT /volumes/{name}"] = typeof(VolumeUpdateRequest),
        ["POST /networks/create"] = typeof(NetworkCreateRequest),
        ["POST /networks/{id}/connect"] = typeof(NetworkConnectRequest),
        ["POST /networks/{id}/disconnect"] = typeof(NetworkDisconnectRequest),
        ["POST /nodes/{id}/update"] = typeof(NodeUpdateRequest),
        ["POST /swarm/init"] = typeof(SwarmInitRequest),
        ["POST /swarm/join"] = typeof(SwarmJoinRequest),
        ["POST /swarm/update"] = typeof(SwarmSpec),
        ["POST /swarm/unlock"] = typeof(SwarmUnlockRequest),
        ["POST /services/create"] = typeof(ServiceSpec),
        ["POST /services/{id}/update"] = typeof(ServiceSpec),
        ["POST /secrets/create"] = typeof(SecretSpec),
        ["POST /secrets/{id}/update"] = typeof(SecretSpec),
        ["POST /configs/create"] = typeof(ConfigSpec),
        ["POST /configs/{id}/update"] = typeof(ConfigSpec),
    };

    /// <summary>Members that Docker leaves out, too, unless it has something that orch does not have.</summary>
    private static readonly string[] NeverShown =
    [
        "ContainerConfig.ArgsEscaped", "ImageRunConfig.ArgsEscaped", "ImageInspect.OsVersion", "DistributionPlatform.os.features",
        "DistributionPlatform.os.version",
        // Windows
        "MemoryUsage.commitbytes", "MemoryUsage.commitpeakbytes", "MemoryUsage.privateworkingset", "InterfaceUsage.endpoint_id",
        "InterfaceUsage.instance_id",
        "ContainerInspect.ImageManifestDescriptor", "ContainerSummary.ImageManifestDescriptor", "ImageInspect.Descriptor",
        "ImageSummary.Descriptor", "InfoReply.Containerd", // the image store of containerd
        "DistributionDescriptor.annotations", "DistributionDescriptor.artifactType", "DistributionDescriptor.data",
        "DistributionDescriptor.urls", "BuildCacheRow.Parents", "CpuTimes.percpu_usage", "HostConfigSummary.Annotations", "Network.Peers",
        "InfoReply.DefaultAddressPools", "InfoFirewall.Info", "InfoReply.KernelMemoryTCP",
        "InfoReply.ProductLicense",
        "InfoRuntime.runtimeArgs", "InfoRuntime.status", "VersionReply.Experimental",
        "Volume.Status",
        "ContainerSpec.HealthCheck", // Docker writes Healthcheck
    ];

    [Fact]
    public void Every_response_has_the_documented_members_with_their_types()
    {
        var problems = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var route in ApiSpec.Routes.Where(r => r.Response is not null && Responses.ContainsKey(r.ToString())))
            Compare(ApiSpec.Read(route.Response!), Responses[route.ToString()], "", problems, []);
        Assert.Equal("", string.Join('\n', problems));
    }

    [Fact]
    public void Every_documented_response_is_compared()
    {
        string[] excluded =
        [
            // No JSON.
            "GET /containers/{id}/logs", "GET /services/{id}/logs", "GET /tasks/{id}/logs", "GET /images/{name}/get", "GET /images/get",
            "GET /_ping", "HEAD /_ping",
            "POST /secrets/create", "POST /configs/create", // documented as Id, but Docker returns ID, and its clients read that
        ];
        Assert.Empty(ApiSpec.Routes.Where(r => r.Response is not null).Select(r => r.ToString()).Except(Responses.Keys).Except(excluded));
    }

    [Fact]
    public void Every_documented_member_of_a_body_is_read_or_refused_by_name()
    {
        // Windows; a misprint; no registry takes it.
        string[] ignored = ["ContainerCreateRequest.ArgsEscaped", "ContainerSpec.HealthCheck", "RegistryAuth.email"];
        var problems = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var route in ApiSpec.Routes.Where(r => r.Body is not null && Bodies.ContainsKey(r.ToString())))
            Missing(ApiSpec.Read(route.Body!), ModelJson.Contract(Bodies[route.ToString()]), "", problems, []);
        Assert.Equal("", string.Join('\n', problems.Except(ignored)));
    }

    private static void Missing(
        SpecSchema schema, JsonContract type, string path, SortedSet<string> problems, HashSet<(string?, Type)> seen)
    {
        if (schema.Name is not null && !seen.Add((schema.Name, type.Type)))
            return;
        if ((schema.Items ?? schema.Values) is { } item && type.Item is { } element)
            Missing(ApiSpec.Read(item), element, path, problems, seen);
        if (type is not ObjectContract record)
            return;
        foreach (var (name, member) in schema.Members)
        {
            if (record.Members.FirstOrDefault(p => p.Name == name) is { } known)
                Missing(ApiSpec.Read(member), known.Contract, $"{path}.{name}", problems, seen);
            else if (!PropertyRules.For(type.Type, ApiVersion.Newest).Named.ContainsKey(name))
                problems.Add($"{type.Type.Name}.{name}");
        }
    }

    private static void Compare(SpecSchema schema, Type type, string path, SortedSet<string> problems, HashSet<(string?, Type)> seen)
    {
        if (type == typeof(TaskNetwork))
            return; // documented in the form of /networks, but Docker writes another one here
        if (schema.Name == "PluginInterfaceType")
            return; // documented as an object, but Docker writes docker.volumedriver/1.0
        if (schema.Name is not null && !seen.Add((schema.Name, type)))
            return;
        var contract = type == typeof(TimeSpan) ? new NanosecondsContract() : ResponseJson.Contract(type, ApiVersion.Newest);
        if (!Fits(schema, contract))
        {
            problems.Add($"{path} is documented as {schema.Type}, not {type.Name}");
            return;
        }

        if ((schema.Items ?? schema.Values) is { } item && contract.Item?.Type is { } element)
            Compare(ApiSpec.Read(item), element, $"{path}[]", problems, seen);
        if (contract is not ObjectContract record)
            return;
        var rules = PropertyRules.For(type, ApiVersion.Newest).Named;
        foreach (var (name, member) in schema.Members)
        {
            var memberPath = $"{type.Name}.{name}";
            if (NeverShown.Contains(memberPath) || (rules.TryGetValue(name, out var shown) && shown is null))
                continue;
            if (record.Members.FirstOrDefault(p => p.Name == name) is not { } known)
                problems.Add($"{memberPath} is missing");
            else if (known.Contract is RawJsonContract)
                CompareConstant(ApiSpec.Read(member), JsonElement.Parse((string)known.GetValue(contract)!), memberPath, problems);
            else
                Compare(ApiSpec.Read(member), Nullable.GetUnderlyingType(known.Type) ?? known.Type, memberPath, problems, seen);
        }
    }

    private static void CompareConstant(SpecSchema schema, JsonElement value, string memberPath, SortedSet<string> problems)
    {
        var right = value.ValueKind switch
        {
            JsonValueKind.Null => true,
            JsonValueKind.String => schema.Type == "string",
            JsonValueKind.Number => schema.Type == "integer",
            JsonValueKind.True or JsonValueKind.False => schema.Type == "boolean",
            JsonValueKind.Array => schema.Type == "array",
            _ => schema.Type == "object",
        };
        if (!right)
            problems.Add($"{memberPath} is documented as {schema.Type}, not {value}");
    }

    private static bool Fits(SpecSchema schema, JsonContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        return schema.Type switch
        {
            "array" => contract is ListContract,
            "object" => contract is ObjectContract or MapContract,
            "boolean" => type == typeof(bool),
            "integer" => type == typeof(TimeSpan) || (type.IsPrimitive && type != typeof(bool)),
            "number" => type.IsPrimitive && type != typeof(bool),
            "string" => type == typeof(string) || type == typeof(DateTimeOffset) || type == typeof(byte[]) || type.IsEnum
                || type.GetInterfaces().Any(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IIdentifier<>)),
            _ => true,
        };
    }
}
