using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>
/// Every key of a stack file becomes a member of a spec. Here another stack's service has a marker in each member that holds text, and
/// each role calls every route of the managers. Both lists come from the code, so a new key or route is covered when it is added.
/// </summary>
public sealed partial class MarkerTests
{
    /// <summary>The members that a viewer reads. Add a new one here, or hide it in <c>Confidential</c> if it can hold a secret.</summary>
    private const string Public = """
        AutoscaleMetric.Command AutoscaleMetric.Service AutoscaleWindow.From AutoscaleWindow.To AutoscaleWindow.Zone
        ServiceAffinity.Apart ServiceAffinity.With
        AppArmorOptions.Mode BasicAuthConfig.Realm BasicAuthConfig.Secret BindOptions.Propagation ConfigReference.ConfigID
        ConfigReference.ConfigName ContainerExtension.CgroupnsMode ContainerExtension.CpusetCpus ContainerExtension.DeviceCgroupRules
        ContainerExtension.IpcMode ContainerExtension.NetworkOf ContainerExtension.PidMode ContainerExtension.UTSMode
        ContainerExtension.IpcOf ContainerExtension.PidOf ThrottleDevice.Path WeightDevice.Path
        ContainerSpec.Args ContainerSpec.CapabilityAdd
        ContainerSpec.CapabilityDrop ContainerSpec.Command ContainerSpec.Dir ContainerSpec.Groups ContainerSpec.Hostname
        ContainerSpec.Hosts ContainerSpec.Image ContainerSpec.Isolation ContainerSpec.Labels ContainerSpec.StopSignal
        ContainerSpec.Sysctls ContainerSpec.User CorsConfig.Expose CorsConfig.Headers CorsConfig.Methods CorsConfig.OriginPatterns
        CorsConfig.Origins CredentialSpec.Config CredentialSpec.File CredentialSpec.Registry DeviceMapping.CgroupPermissions
        DeviceMapping.PathInContainer DeviceMapping.PathOnHost DeviceRequest.Capabilities DeviceRequest.DeviceIDs DeviceRequest.Driver
        DiscreteGenericResource.Kind DnsConfig.Nameservers DnsConfig.Options DnsConfig.Search EndpointSpec.Mode ForwardAuthConfig.Cookies
        ForwardAuthConfig.Headers ForwardAuthConfig.Path ForwardAuthConfig.Service HealthConfig.Test HttpRoute.Allow HttpRoute.Certificate
        HttpRoute.Host HttpRoute.Key HttpRoute.Path HttpRoute.Redirect HttpRoute.StickyCookie HttpRoute.StripPrefixes JobSchedule.Cron
        JobSchedule.Zone LifecycleHook.Command LifecycleHook.Dir LifecycleHook.User LogDriver.Name Mount.Consistency Mount.Source
        Mount.Target Mount.Type NamedGenericResource.Kind NamedGenericResource.Value NetworkAttachmentConfig.Aliases
        NetworkAttachmentConfig.Target Placement.Constraints Platform.Architecture Platform.OS PortConfig.HostIp PortConfig.Name
        PortConfig.Protocol PortConfig.PublishMode Privileges.UserNamespace ReferenceFile.GID ReferenceFile.Name ReferenceFile.UID
        RewriteRule.Pattern RewriteRule.To RouteCondition.Name RouteCondition.Pattern RouteCondition.Values SeLinuxContext.Level
        SeLinuxContext.Role SeLinuxContext.Type SeLinuxContext.User SeccompOptions.Mode SecretReference.SecretID SecretReference.SecretName
        ServiceDependency.Service SpreadOver.SpreadDescriptor TaskSpec.ImageDigest TaskSpec.Runtime TmpfsOptions.Options Ulimit.Name
        UpdateConfig.FailureAction UpdateConfig.Order VolumeOptions.Labels VolumeOptions.Subpath
        ErrorServiceConfig.Query ErrorServiceConfig.Service ForwardAuthConfig.Host ForwardAuthConfig.Login HttpRoute.ErrorPage
        HttpRoute.CompressTypes
        PortConfig.Allow ServiceExtension.Allow
        """;

    [Fact]
    public async Task A_deployer_meets_no_marker_of_another_stack() => Assert.Empty(await FindMarkersAsync("ci"));

    [Fact]
    public async Task A_viewer_meets_only_the_markers_of_public_members() => Assert.Equal(
        "", string.Join(' ', (await FindMarkersAsync("eve")).Except(Public.Split([' ', '\n']), StringComparer.Ordinal)));

    [Fact]
    public async Task An_admin_meets_the_markers_that_the_others_do_not() => Assert.Subset(
        await FindMarkersAsync(null), new SortedSet<string>(["ContainerSpec.Env", "HttpRoute.ResponseHeaders"], StringComparer.Ordinal));

    private static async Task<SortedSet<string>> FindMarkersAsync(string? user)
    {
        var scene = await UserScene.CreateAsync();
        await scene.AdminAsync("POST", "/services/create", UserScene.Service());
        scene.Run();
        var (state, bank) = (scene.State, scene.State.ServiceIndex.Named("bank_db")!);
        var spec = ModelJson.Type<ServiceSpec>().Read(Mark(ModelJson.Contract(typeof(ServiceSpec)), "")!.ToJsonString())! with
        {
            Name = bank.Spec.Name, Labels = bank.Spec.Labels, Mode = bank.Spec.Mode,
        };
        var (task, history) = (state.Tasks.OfService(bank.Id).First(), ServiceHistory.Read(state, bank));
        var marked = history.Newest with { Spec = spec, Stamp = history.Newest.Stamp with { Number = 2 } };
        state = scene.Node.Current = state with
        {
            Services = state.Services.SetItem(bank.Id, bank with { Spec = spec, PreviousSpec = spec }),
            Tasks = state.Tasks.SetItems([task with { Spec = spec.TaskTemplate }]),
            ServiceHistories = state.ServiceHistories.SetItem(bank.Id, history with { Revisions = [history.Newest, marked] }),
        };
        scene.Node.Apply = null;
        scene.Node.Changes.Writer.Complete();

        var (found, router) = (new SortedSet<string>(StringComparer.Ordinal), scene.Node.Router());
        foreach (var route in RouteList.All())
        {
            foreach (var name in (string[])["bank", "bank_db", task.Id.Value, "shop", "shop_web"])
            {
                var path = string.Concat(route.Template.Select(part => part[0] == '{' ? $"/{name}" : $"/{part}"));
                var http = new DefaultHttpContext();
                if (user is not null)
                    http.Features.Set(UserAccess.Describe(scene.User(user), () => state));
                var call = await ApiCall.SendAsync(router, http, route.Method, $"{path}?status=1&stdout=1&version=1", "{}");
                found.UnionWith(Marker().Matches(call.Text).Select(match => match.Groups["member"].Value));
            }
        }

        return found;
    }

    /// <summary>The JSON of a value of the type, with a marker in every text. Null for numbers, flags and other values.</summary>
    private static JsonNode? Mark(JsonContract contract, string member) => contract switch
    {
        _ when contract.Type == typeof(string) =>
            member.EndsWith(".Env", StringComparison.Ordinal) ? $"A=mark-{member}-" : $"mark-{member}-",
        NullableContract nullable => Mark(nullable.Inner, member),
        StringOrListContract => Mark(ModelJson.Contract(contract.Type), member),
        ListContract list => Mark(list.Item, member) is { } item ? new JsonArray(item) : null,
        MapContract map => Mark(map.Item, member) is { } value ? new JsonObject { ["key"] = value } : null,
        ObjectContract record => new JsonObject(
            from property in record.Members
            let inner = Mark(property.Contract, $"{record.Type.Name}.{property.Name}") ?? (property.Is(MemberFacts.Required) ? 0 : null)
            where inner is not null
            select KeyValuePair.Create<string, JsonNode?>(property.Name, inner)),
        _ => null,
    };

    [GeneratedRegex(@"mark-(?<member>\w+\.\w+)-", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Marker();
}
