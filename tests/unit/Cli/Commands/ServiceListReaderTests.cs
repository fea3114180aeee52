using System.Text;
using System.Text.Json;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ServiceListReaderTests
{
    private static readonly Service Web = new()
    {
        Id = new("0123456789abcdefghijklmno"),
        Spec = new()
        {
            Name = "web",
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["tier"] = "front", ["ä"] = "" },
            Mode = new() { Replicated = new() { Replicas = 3 } },
            TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" }, Placement = new() { MaxReplicas = 2 } },
        },
        Endpoint = new()
        {
            Ports =
            [
                new() { TargetPort = 80, PublishedPort = 8080 },
                new() { TargetPort = 53, PublishedPort = 53, Protocol = "udp", HostIp = "127.0.0.1" },
                new() { TargetPort = 22, PublishedPort = 2222, PublishMode = "host" },
            ],
        },
        ServiceStatus = new() { RunningTasks = 3, DesiredTasks = 3, CompletedTasks = 4, NotReadyTasks = 1 },
    };

    [Fact]
    public void Every_row_is_the_same_as_that_of_the_whole_service()
    {
        IReadOnlyList<Service> services =
        [
            Web,
            Web with { ServiceStatus = null, Endpoint = new() },
            Web with { ServiceStatus = null, Spec = new() { Mode = new() { Replicated = new() } } },
            Web with { Spec = new() },
            Web with { Spec = Web.Spec with { Mode = new() { Global = new() } } },
            Web with { Spec = Web.Spec with { Mode = new() { ReplicatedJob = new() { TotalCompletions = 9 } } } },
            Web with { Spec = Web.Spec with { Mode = new() { GlobalJob = new() } }, ScheduleStatus = new() { Problem = "no zone" } },
            Web with { Spec = Web.Spec with { Orch = new() { Autoscale = new() { Max = 7 } } }, AutoscaleStatus = new() { Replicas = 5 } },
            Web with { UpdateStatus = new() { State = UpdateState.Paused }, UpdatesPaused = true },
            .. Enum.GetValues<UpdateState>().Select(state => Web with { UpdateStatus = new() { State = state } }),
        ];

        Assert.Equal(services.Select(Cells), ServiceListReader.Read(ModelJson.Write(services)).Select(Cells));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("[null]")]
    [InlineData("[7]")]
    [InlineData("""[{"Spec":{"Mode":{"Global":{}}}}]""")]
    [InlineData("""[{"ID":"a","Spec":{"Mode":{"Replicated":{"Replicas":-1}}}}]""")]
    public void Another_document_is_refused_as_by_the_serialiser(string body) =>
        Assert.ThrowsAny<JsonException>(() => ServiceListReader.Read(Encoding.UTF8.GetBytes(body)));

    private static string Cells(Service service) => string.Join(
        '|',
        ServiceRow.Listing(noTrunc: true).Columns
            .Select(column => $"{column.Text(service)} {column.OnTerminal?.Invoke(service)} {column.Severity?.Invoke(service)}"));
}
