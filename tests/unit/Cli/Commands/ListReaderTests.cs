using System.Text;
using System.Text.Json;
using Orchestrator.Cli.Commands.Containers;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ListReaderTests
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
    public void A_service_has_the_same_row_as_with_all_its_members()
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

        var listing = ServiceRow.Listing(noTrunc: true);
        Assert.Equal(Rows(listing, services), Rows(listing, ServiceListReader.Read(ModelJson.Write(services))));
    }

    [Fact]
    public void A_container_has_the_same_row_as_with_all_its_members()
    {
        var box = new ContainerSummary
        {
            Id = "0123456789abcdef", Names = ["/box", "/web/db"], Image = "db:1", Command = "serve \"ä\"", Created = 1_700_000_000,
            Ports = [new() { Ip = "::", PrivatePort = 53, PublicPort = 5353, Type = "udp" }, new() { PrivatePort = 80 }],
            Labels = Web.Spec.Labels, Status = "Up 2 hours (unhealthy)", SizeRw = 5_000_000_000, SizeRootFs = 6_000_000_000,
            NetworkSettings = new() { Networks = new Dictionary<string, EndpointSettings>(StringComparer.Ordinal) { ["back"] = new() } },
            Mounts = [new() { Name = "data", Source = "/volumes/data", Driver = "local" }, new() { Source = "/etc/db" }],
        };
        IReadOnlyList<ContainerSummary> containers =
            [new() { Id = "bare" }, .. Enum.GetValues<ContainerRunState>().Select(state => box with { State = state })];

        var listing = ContainerRow.Listing(noTrunc: true, DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        Assert.Equal(Rows(listing, containers), Rows(listing, ContainerListReader.Read(ModelJson.Write(containers))));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("[null]")]
    [InlineData("[7]")]
    [InlineData("""[{"Spec":{"Mode":{"Global":{}}}}]""")]
    [InlineData("""[{"ID":"a","Spec":{"Mode":{"Replicated":{"Replicas":-1}}},"Id":7}]""")]
    public void Another_document_is_refused_as_by_the_serialiser(string body)
    {
        Assert.ThrowsAny<JsonException>(() => ServiceListReader.Read(Encoding.UTF8.GetBytes(body)));
        Assert.ThrowsAny<JsonException>(() => ContainerListReader.Read(Encoding.UTF8.GetBytes(body)));
    }

    private static IEnumerable<string> Rows<T>(Listing<T> listing, IEnumerable<T> rows) => rows.Select(row => string.Join(
        '|', listing.Columns.Select(column => $"{column.Text(row)} {column.OnTerminal?.Invoke(row)} {column.Severity?.Invoke(row)}")));
}
