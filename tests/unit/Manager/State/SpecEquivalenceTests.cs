using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>Specs that clients write differently although they mean the same.</summary>
public sealed class SpecEquivalenceTests
{
    private const string Digest = "@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";

    private readonly Scene scene = new();

    [Theory]
    [InlineData("{}", """{"Resources":{},"Placement":{},"LogDriver":{},"Runtime":"container","RestartPolicy":{"Condition":"any","Delay":5000000000,"MaxAttempts":0,"Window":0}}""")]
    [InlineData("{}", """{"ContainerSpec":{"Privileges":{"NoNewPrivileges":false},"StopGracePeriod":10000000000,"Isolation":"default","Init":false,"Hostname":"","Healthcheck":{}}}""")]
    [InlineData("""{"LogDriver":{"Options":{"max-size":"1m"}}}""", """{"LogDriver":{"Name":"json-file","Options":{"max-size":"1m"}}}""")]
    [InlineData("""{"ContainerSpec":{"Mounts":[{"Target":"/a"},{"Target":"/b"}]}}""",
        """{"ContainerSpec":{"Mounts":[{"Target":"/b"},{"Target":"/a"}]}}""")]
    [InlineData("""{"ContainerSpec":{"Mounts":[{"Type":"bind","Source":"/var/lib/"},{"Type":"bind","Source":"/"}]}}""",
        """{"ContainerSpec":{"Mounts":[{"Type":"bind","Source":"/var/lib"},{"Type":"bind","Source":"/"}]}}""")]
    [InlineData("""{"ContainerSpec":{"Image":"x"}}""", """{"ContainerSpec":{"Image":"docker.io/library/x:latest"}}""")]
    [InlineData("""{"ContainerSpec":{"CapabilityAdd":["CAP_A","CAP_B"],"Labels":{"a":"1","b":"2"},"Mounts":[{"VolumeOptions":{"DriverConfig":{"Options":{"a":"1","b":"2"}}}}]}}""", """{"ContainerSpec":{"CapabilityAdd":["CAP_B","CAP_A"],"Labels":{"b":"2","a":"1"},"Mounts":[{"VolumeOptions":{"DriverConfig":{"Options":{"b":"2","a":"1"}}}}]}}""")]
    [InlineData("""{"Networks":[{"Target":"n","Aliases":["web","www"]}]}""", """{"Networks":[{"Target":"n","Aliases":["www","web"]}]}""")]
    [InlineData($$$"""{"ContainerSpec":{"Image":"x:1{{{Digest}}}"}}""",
        $$$"""{"ContainerSpec":{"Image":"x:1{{{Digest}}}"},"Placement":{"Platforms":[{"OS":"linux","Architecture":"amd64"}]}}""")]
    public void Defaults_and_the_order_of_lists_do_not_count(string one, string other) => Assert.True(AreSame(one, other));

    [Theory]
    [InlineData("{}", """{"RestartPolicy":{"Condition":"any","Delay":0}}""")]
    [InlineData("{}", """{"ForceUpdate":1}""")]
    [InlineData("{}", """{"ContainerSpec":{"Labels":{"a":""}}}""")]
    [InlineData("{}", """{"ContainerSpec":{"Orch":{"MemorySwappiness":0}}}""")]
    [InlineData("""{"ContainerSpec":{"Env":["A=1","A=2"]}}""", """{"ContainerSpec":{"Env":["A=2","A=1"]}}""")]
    [InlineData("""{"ContainerSpec":{"Env":["A=1","B"]}}""", """{"ContainerSpec":{"Env":["A=1"]}}""")]
    [InlineData("""{"ContainerSpec":{"Image":"x:1"}}""",
        """{"ContainerSpec":{"Image":"x:1"},"Placement":{"Platforms":[{"OS":"linux","Architecture":"amd64"}]}}""")]
    [InlineData("""{"ContainerSpec":{"Image":"x:1"}}""", $$$"""{"ContainerSpec":{"Image":"x:1{{{Digest}}}"}}""")]
    public void What_a_task_would_notice_counts(string one, string other) => Assert.False(AreSame(one, other));

    [Fact]
    public void Tasks_stay_when_an_update_says_the_same_in_other_words()
    {
        var id = scene.Create(Scene.Spec("web", 2));
        scene.Settle();
        scene.Obey();
        var before = scene.Tasks.Select(t => t.Id).ToList();
        Assert.Null(UpdatePolicy(id, new() { Condition = RestartCondition.Any }, rules: 7).Refusal);
        scene.Settle();
        Assert.Equal(before, scene.Tasks.Select(t => t.Id));
        Assert.All(scene.Tasks, t => Assert.Same(scene.State.Services[id].Spec.TaskTemplate, t.Spec));
        // What the client wrote is what it reads.
        Assert.Equal(RestartCondition.Any, scene.State.Services[id].Spec.TaskTemplate.RestartPolicy?.Condition);
    }

    [Fact]
    public void Managers_of_older_releases_replace_them()
    {
        var id = scene.Create(Scene.Spec("web"));
        scene.Settle();
        scene.Obey();
        var before = Assert.Single(scene.Tasks).Spec;
        Assert.Null(UpdatePolicy(id, new() { Condition = RestartCondition.Any }, rules: 0).Refusal);
        Assert.Same(before, scene.Tasks[0].Spec);
        Assert.NotSame(before, scene.State.Services[id].Spec.TaskTemplate);
    }

    [Fact]
    public void A_job_does_not_run_again_when_an_update_says_the_same_in_other_words()
    {
        var id = scene.Create(Scene.Spec("job") with { Mode = new() { ReplicatedJob = new() } });
        var run = scene.State.Services[id].JobStatus;
        Assert.Null(UpdatePolicy(id, new() { Condition = RestartCondition.OnFailure }, rules: 7).Refusal);
        Assert.Equal(run, scene.State.Services[id].JobStatus);
    }

    private Outcome UpdatePolicy(ServiceId id, RestartPolicy policy, int rules)
    {
        var (version, spec) = (scene.State.Services[id].Version.Index, scene.State.Services[id].Spec);
        return scene.Do(
            new UpdateService(id, version, spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = policy } })
            {
                At = scene.Now, Rules = rules,
            }).Outcome;
    }

    private static bool AreSame(string one, string other) => SpecEquivalence.IsSame(Spec(one), Spec(other));

    private static ServiceSpec Spec(string template)
    {
        var task = ModelJson.Read<TaskSpec>(Encoding.UTF8.GetBytes(template));
        return new() { Name = "web", TaskTemplate = task with { ContainerSpec = task.ContainerSpec ?? new() } };
    }
}
