using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Scheduling;

public sealed class GenericResourcePlanTests
{
    private static readonly GenericResource[] Offered =
    [
        GenericResourceText.Named("nvidia.com/gpu", "0|GPU-a"), GenericResourceText.Named("nvidia.com/gpu", "1|GPU-b"),
        GenericResourceText.Named("other.example/tpu", "0"),
    ];

    [Theory]
    [InlineData("{'Count':1,'Capabilities':[['gpu']]}", "", "nvidia.com/gpu=0")]
    [InlineData("{'Count':1,'Capabilities':[['compute','utility']]}", "0", "nvidia.com/gpu=1")]
    [InlineData("{'Count':2,'Capabilities':[['gpu']]}", "0", null)]
    [InlineData("{'Count':-1,'Driver':'nvidia'}", "", "nvidia.com/gpu=0 nvidia.com/gpu=1")]
    [InlineData("{'Count':-1,'Driver':'nvidia'}", "1", null)]
    [InlineData("{'Count':-1,'Driver':'amd'}", "", null)]
    [InlineData("{'Count':1,'Capabilities':[['fpga'],['tpu']]}", "", "other.example/tpu=0")]
    [InlineData("{'Count':1,'Driver':'other.example/tpu'}", "0", "other.example/tpu=0")]
    [InlineData("{'DeviceIDs':['GPU-b','1'],'Capabilities':[['gpu']]}", "", "nvidia.com/gpu=1")]
    [InlineData("{'DeviceIDs':['GPU-b'],'Capabilities':[['gpu']]}", "1", null)]
    [InlineData("{'Driver':'cdi','DeviceIDs':['nvidia.com/gpu=all']}", "", "nvidia.com/gpu=0 nvidia.com/gpu=1")]
    [InlineData("{'Count':1,'Driver':'nvidia'},{'DeviceIDs':['0'],'Driver':'nvidia'}", "", "nvidia.com/gpu=0 nvidia.com/gpu=1")]
    [InlineData("{'Count':0,'Capabilities':[['fpga']]}", "", "")]
    public void A_request_gets_free_devices_or_none(string requests, string held, string? expected)
    {
        Assert.Empty(GenericResourceValidation.Problems(Requests(requests)));
        var units = GenericResourcePlan.Assign(
            [.. Requests(requests).SelectMany(ResourceDemand.From)], Offered, [GenericResourceText.Named("nvidia.com/gpu", held)]);
        Assert.Equal(expected, units is null ? null : string.Join(' ', units.Select(GenericResourceText.Format)));
    }

    [Theory]
    [InlineData("{'Count':1}", "needs a capability")]
    [InlineData("{'Count':-2,'Driver':'nvidia'}", "must be all (-1)")]
    [InlineData("{'Count':1,'DeviceIDs':['0'],'Driver':'nvidia'}", "cannot set both")]
    [InlineData("{'DeviceIDs':['0','a.example/gpu=1']}", "'0' is not a device's ID")]
    [InlineData("{'Count':1,'Capabilities':[['gpu','tpu']]}", "name one class")]
    [InlineData("{'Count':1,'Capabilities':[null]}", "name one class")]
    [InlineData("{'Count':1,'Driver':'nvidia','Options':{'a':'b'}}", "options cannot be used")]
    public void A_request_that_cannot_work_is_refused(string request, string problem) =>
        Assert.Contains(problem, Assert.Single(GenericResourceValidation.Problems(Requests(request))), StringComparison.Ordinal);

    [Theory]
    [InlineData("gpu=0", "must be from 1")]
    [InlineData("gpu=1 gpu=a", "more than once")]
    [InlineData("gpu=a gpu=a", "the same name twice")]
    [InlineData("gpu=a,b", "is not a name")]
    public void A_list_of_resources_that_cannot_be_counted_is_refused(string texts, string problem) =>
        Assert.Contains(problem, Assert.Single(GenericResourceValidation.Problems(Resources(texts))), StringComparison.Ordinal);

    [Fact]
    public void A_task_learns_its_resources_from_swarms_variables() => Assert.Equal(
        ["DOCKER_RESOURCE_NVIDIA-GPU=a,b", "DOCKER_RESOURCE_SSD=3"],
        GenericResourceText.Variables(Resources("NVIDIA-GPU=a ssd=3 NVIDIA-GPU=b a.example/gpu=x")));

    private static List<GenericResource> Resources(string texts) => [.. texts.Split(' ').Select(text => GenericResourceText.Parse(text)!)];

    private static IReadOnlyList<DeviceRequest> Requests(string json) =>
        ModelJson.Read<ContainerExtension>(Encoding.UTF8.GetBytes($"{{'DeviceRequests':[{json}]}}".Replace('\'', '"'))).DeviceRequests;
}
