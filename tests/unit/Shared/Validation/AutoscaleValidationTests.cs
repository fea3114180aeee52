using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Validation;

public sealed class AutoscaleValidationTests
{
    [Theory]
    [InlineData("min=5 max=3 cpu=70%", "autoscaling's min 5 is above its max 3")]
    [InlineData("cpu=70%", "autoscaling needs the label 'orch.autoscale.max'")]
    [InlineData("max=3", "autoscaling needs a measure")]
    [InlineData("max=100001 cpu=70%", "label 'orch.autoscale.max' must be a whole number from 1 to 100000")]
    [InlineData("max=3 cpu=1", "label 'orch.autoscale.cpu' must be a whole percentage")]
    [InlineData("max=3 memory=80", "label 'orch.autoscale.memory' must be a whole percentage from 1% to 100% or a size")]
    [InlineData("max=3 memory=80%", "autoscaling's memory is a share of the memory reservation or limit")]
    [InlineData("max=3 requests=10", "autoscaling by requests needs a route")]
    [InlineData("min=0 max=1", "autoscaling's min 0 needs a route")]
    [InlineData("max=3 cpu=70% cooldown=0", "label 'orch.autoscale.cooldown' must be a duration from 1s")]
    [InlineData("max=3 cpu=70% mem=1g", "label 'orch.autoscale.mem' is unknown")]
    [InlineData("max=3 metric.command=llen", "autoscaling's metric needs a target")]
    [InlineData("max=3 metric.target=5", "autoscaling's metric needs a command")]
    [InlineData("max=3 metric.command=llen metric.target=5 metric.service=web", "autoscaling's metric.service names the service itself")]
    [InlineData("min=0 max=3 metric.command=llen metric.target=5", "autoscaling's min 0 needs a route, a schedule, or a metric in another")]
    [InlineData("max=3 cpu=70% schedule=@daily", "label 'orch.autoscale.schedule' must be a list of mappings")]
    [InlineData("""max=3 schedule=[{"from":"@daily","min":2}]""", "window 1: to is missing")]
    [InlineData("""max=3 schedule=[{"from":"@daily","to":"@daily","min":2}]""", "window 1: from and to are the same")]
    [InlineData("""max=3 schedule=[{"from":"@daily","to":"noon","min":2}]""", "window 1: to: invalid schedule 'noon'")]
    [InlineData("""max=3 schedule=[{"from":"@daily","to":"@hourly","min":4}]""", "window 1: min 4 is above autoscaling's max 3")]
    [InlineData("""max=3 schedule=[{"from":"@daily","to":"@hourly","min":-1}]""", "window 1: min must be a whole number from 1")]
    public void Labels_that_cannot_work_are_refused_with_the_reason(string labels, string reason) => Refused(Labelled(labels), reason);

    [Fact]
    public void The_options_are_read_as_they_are_listed()
    {
        const string Text = "min=0 max=20 cpu=70% memory=512m requests=100/s cooldown=5m warmup=1.5s";
        var config = AutoscaleOptions.Effective(Labelled(Text))!;
        Assert.Equal(Text, string.Join(' ', AutoscaleOptions.Table.List(config).Select(o => $"{o.Key.Split('.')[1]}={o.Value}")));
    }

    [Fact]
    public void Services_whose_replicas_are_not_interchangeable_are_refused()
    {
        var spec = Labelled("max=3 cpu=70%");
        Assert.Empty(ServiceSpecValidation.Check(spec));
        Refused(spec with { Mode = new() { Global = new() } }, "a global service cannot be autoscaled");
        Refused(spec with { Mode = new() { ReplicatedJob = new() } }, "a job cannot be autoscaled");
        Refused(spec with { Orch = new() { Autoscale = new() { Max = 4, Cpu = 70 } } }, "the labels orch.autoscale.* differ");

        var volume = new Mount { Type = "volume", Source = "data", Target = "/data" };
        Assert.Empty(ServiceSpecValidation.Check(Mounting(spec, volume)));
        Refused(Mounting(spec, volume with { Source = "data-{{.Task.Slot}}" }), "autoscaling above 1 replica would divide the data");
        var sharing = Mounting(spec, volume);
        Refused(
            sharing with { TaskTemplate = sharing.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } },
            "autoscaling above 1 replica would divide the data of volume data among tasks that come and go: remove max_replicas_per_node");
        Assert.Empty(ServiceSpecValidation.Check(Mounting(spec, volume with { ReadOnly = true })));
        var local = new VolumeOptions { Labels = new Dictionary<string, string> { ["orch.data"] = "local" } };
        Assert.Empty(ServiceSpecValidation.Check(Mounting(spec, volume with { VolumeOptions = local })));
    }

    [Fact]
    public void A_single_replica_with_data_may_scale_to_zero_but_not_with_a_published_port()
    {
        var spec = Mounting(Labelled("min=0 max=1"), new() { Type = "volume", Source = "data", Target = "/data" }) with
        {
            Orch = new() { Routes = [new() { Host = "wiki.test" }] },
        };
        Assert.Empty(ServiceSpecValidation.Check(spec));
        Refused(spec with { EndpointSpec = new() { Ports = [new() { TargetPort = 80 }] } }, "autoscaling's min 0 cannot be combined");
    }

    private static void Refused(ServiceSpec spec, string reason) =>
        Assert.StartsWith(reason, Assert.Single(ServiceSpecValidation.Check(spec)).Message, StringComparison.Ordinal);

    private static ServiceSpec Mounting(ServiceSpec spec, Mount mount) =>
        spec with { TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Mounts = [mount] } } };

    private static ServiceSpec Labelled(string options) => new()
    {
        Name = "web",
        TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" } },
        Labels = options.Split(' ').Select(option => option.Split('='))
            .ToDictionary(pair => $"orch.autoscale.{pair[0]}", pair => pair[1], StringComparer.Ordinal),
    };
}
