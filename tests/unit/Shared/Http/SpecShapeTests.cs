using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>Compares the model's JSON names with the definitions of the Engine API's own description.</summary>
public sealed class SpecShapeTests
{
    [Theory]
    [InlineData("Service", typeof(Service),
        "PreviousSpec AutoscaleStatus SpecVersion ScheduleStatus PendingDelete VolumeLocations UpdatesPaused FormerPorts SlotAddresses SharesVolumes "
        + "Migration TemplateVersion InheritedHostnames ScaledFrom FormerWriters IsStopped IsPruned FailingRequests ContainerNameRank")]
    [InlineData("ServiceSpec", typeof(ServiceSpec), "Orch")]
    [InlineData("TaskSpec", typeof(TaskSpec), "ImageDigest")]
    [InlineData("Task", typeof(ServiceTask),
        "NetworksAttachments HostPorts SpecVersion Run ServiceName NotBefore RunningSince Relief Handover Penalties Volumes "
        + "EarlierFailures SlotHostname Preempts PreemptedBy")]
    [InlineData("TaskStatus", typeof(ServiceTaskStatus),
        "NextAttempt GivenUp RunsHooks AwaitsListener RangeTaken Listens PortMismatch RanFor NotReady IsPaused IsRecycled OomKills CleanStart Cause")]
    [InlineData("Node", typeof(Node), "WireGuardAddr ClusterAddr BoundAddr Number DataPathAddr")]
    [InlineData("NodeSpec", typeof(NodeSpec), "")]
    [InlineData("NodeDescription", typeof(NodeDescription),
        "UsedRanges TunnelKey WireGuard CallsOut Volumes TunnelMTU HeapLimitBytes Boot CSIInfo FloatingAddresses GlusterFS NeedsVrrp2"
        + " LacksGlusterServer DeniedPorts PublishAddress HostAddresses")]
    [InlineData("Network", typeof(Network), "Version Services")]
    [InlineData("NetworkContainer", typeof(NetworkContainer), "")]
    [InlineData("ImageSummary", typeof(ImageSummary), "VirtualSize")]
    [InlineData("ImageInspect", typeof(ImageInspect), "VirtualSize ContainerConfig")]
    [InlineData("ContainerSummary", typeof(ContainerSummary), "")]
    [InlineData("ContainerState", typeof(ContainerStateReply), "")]
    [InlineData("ContainerWaitResponse", typeof(ContainerWaitReply), "")]
    [InlineData("SystemInfo", typeof(InfoReply), "IPv4Forwarding")]
    [InlineData("SystemVersion", typeof(VersionReply), "")]
    [InlineData("SwarmInfo", typeof(SwarmInfo), "Encryption Warnings")]
    [InlineData("EventMessage", typeof(EventMessage), "status id from")]
    [InlineData("HostConfig", typeof(HostConfig), "")]
    [InlineData("EndpointSettings", typeof(EndpointSettings), "")]
    public void Every_name_the_model_writes_is_one_of_the_specs(string definition, Type type, string ours)
    {
        var known = ApiSpec.Definition(definition).Members.Keys;
        Assert.NotEmpty(known);
        var written = ((ObjectContract)ModelJson.Contract(type)).Members.Select(p => p.Name);
        Assert.Empty(written.Except(known).Except(ours.Split(' ')));
    }
}
