using System.Text;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>The logins that nodes get, as a service moves between registries.</summary>
public sealed class LoginPlanTests
{
    private const string First = "first.example/app:1";
    private const string Second = "second.example/app:2";

    private static readonly ServiceId Id = new("app");

    private readonly Scene scene = new();
    private int rules = 8;

    private Service Service => scene.State.Services[Id];

    [Fact]
    public void An_image_of_another_registry_gets_no_login_and_the_first_one_gets_it_again()
    {
        Create(Login("ann", First));
        Update(Second, null);
        Assert.Equal(("", "ann"), (Users(Second), Users(First)));
        Update("first.example:5000/app", null);
        Assert.Equal("", Users("first.example:5000/app"));
        Update("first.example/other:3", null);
        Assert.Equal("ann", Users("first.example/other:3"));
    }

    [Fact]
    public void Tasks_of_both_specs_get_the_login_of_their_own_registry()
    {
        Create(Login("ann", First));
        Update(Second, Login("bob", Second));
        Assert.Equal(("ann", "bob", "ann bob"), (Users(First), Users(Second), Users(First, Second)));
    }

    [Theory]
    [InlineData(Second, true)]
    [InlineData(Second, false)]
    [InlineData("first.example/app:2", true)]
    [InlineData("first.example/app:2", false)]
    public void A_rollback_brings_the_former_login_back(string image, bool isManual)
    {
        Create(Login("ann", First));
        Update(image, Login("bob", image));
        Assert.Equal("bob", Users(image));

        RollBack(isManual);

        Assert.Equal("ann", Users(First));
        if (!isManual)
            return;
        RollBack(isManual);
        Assert.Equal("bob", Users(image));
    }

    [Fact]
    public void A_task_of_an_earlier_version_gets_that_version_s_login_and_a_rollback_to_it_brings_the_login_back()
    {
        const string Third = "third.example/app:3";
        Create(Login("ann", First));
        Update(Second, Login("bob", Second));
        Update(Third, Login("carl", Third));
        Assert.Equal("ann bob carl", Users(First, Second, Third));
        Update("second.example/app:4", null);
        Assert.Equal("bob", Users("second.example/app:4"));
        Update("first.example/app:5", Login("dora", First));

        Do(new RestoreService(Id, 1) { At = scene.Now });

        Assert.Equal("ann", Users(First));
    }

    [Fact]
    public void A_rollback_brings_back_the_login_of_the_spec_that_it_restores_whatever_login_was_the_previous_one()
    {
        Create(Login("ann", First));
        Update(Second, Login("bob", Second));
        var previous = Service.PreviousSpec;
        Update(Second, Login("carl", Second));
        var restored = new Scene(
            scene.State with { Services = scene.State.Services.SetItem(Id, Service with { PreviousSpec = previous }) });

        restored.Do(new RollBackService(Id, Service.SpecVersion.Index, "the update failed") { At = scene.Now, Rules = rules });

        Assert.Equal("ann", Users(restored.State, TaskOf(First, TaskState.Assigned)));
    }

    [Fact]
    public void A_node_pulls_two_repositories_of_one_registry_each_with_the_login_of_its_own_version()
    {
        const string Moved = "first.example/other:2";
        Create(Login("ann", First));
        Update(Moved, Login("bob", Moved));
        ServiceTask[] tasks = [TaskOf(First, TaskState.Assigned), TaskOf(Moved, TaskState.Assigned)];

        var node = NodePayloads.None.After(new() { SessionId = "s", Sequence = 1, Logins = LoginPlan.Plan(scene.State, tasks) });

        Assert.Equal(["ann", "bob"], tasks.Select(task => node.LoginOf(task).Username));
    }

    [Fact]
    public void A_rollback_to_a_spec_without_a_login_sends_none_to_its_registry()
    {
        Create(null);
        Update(Second, Login("bob", Second));
        RollBack(isManual: true);
        Assert.Equal("", Users(First));
    }

    [Fact]
    public void A_stack_deploy_keeps_the_former_login_also_when_it_is_repeated()
    {
        var labels = new Dictionary<string, string> { ["com.docker.stack.namespace"] = "s" };
        Deploy(First, "ann");
        Deploy(Second, "bob");
        Deploy(Second, "carl");
        Assert.Equal("carl", Users(Second));
        RollBack(isManual: true);
        Assert.Equal("ann", Users(First));

        void Deploy(string image, string user) => Do(new DeployStack(
            "s", new() { Services = [Spec(image) with { Labels = labels }] }, [], [Id])
        {
            At = scene.Now,
            Registries = new Dictionary<string, RegistryAuth> { ["s_app"] = Login(user, image) },
        });
    }

    [Theory]
    [InlineData(null)]
    [InlineData("https://First.example:443/v1/")]
    public void A_login_of_an_older_release_stays_with_the_registry_of_its_image(string? address)
    {
        rules = 7;
        Create(new() { Username = "ann", ServerAddress = address });
        Assert.Equal("ann", Users(First));
        rules = 8;
        Update(Second, null);
        Assert.Equal(("", "ann"), (Users(Second), Users(First)));
    }

    [Fact]
    public void Older_rules_store_what_older_managers_store_and_still_send_no_login_to_another_registry()
    {
        rules = 7;
        Create(Login("ann", First));
        Update(Second, Login("bob", Second));
        RollBack(isManual: true);

        var line = StateSnapshot.Lines(scene.State).Select(l => Encoding.UTF8.GetString(l))
            .Single(l => l.Contains("bob", StringComparison.Ordinal));
        Assert.DoesNotContain("Previous", line, StringComparison.Ordinal);
        Assert.Equal("", Users(First));
    }

    [Fact]
    public async Task Both_logins_survive_a_snapshot()
    {
        Create(Login("ann", First));
        Update(Second, Login("bob", Second));
        using var stream = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(l => l)]);

        var restored = await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken);

        Assert.Equal("ann", restored.RegistryLogins[Id].Previous?.Credentials.Username);
        Assert.Equal(scene.State.RegistryLogins[Id], restored.RegistryLogins[Id]);
    }

    [Theory]
    [InlineData("previous-spec", "first.example/app:0", 200, "ann")]
    [InlineData("previous-spec", Second, 200, null)]
    [InlineData("spec", First, 200, null)]
    [InlineData("other", First, 400, null)]
    public async Task An_update_may_ask_for_the_previous_login_of_its_registry(string from, string image, int status, string? user)
    {
        Create(Login("ann", First));
        Update("first.example/app:2", Login("bob", First));
        var node = new FakeNode { Current = scene.State };

        var call = await node.SendAsync(
            "POST", $"/services/s_app/update?version={Service.Version.Index}&registryAuthFrom={from}",
            Encoding.UTF8.GetString(ModelJson.Write(Spec(image))));

        Assert.Equal((status, user), (call.Status, node.Proposed.OfType<UpdateService>().SingleOrDefault()?.Registry?.Username));
    }

    private static RegistryAuth Login(string user, string image) => new RegistryAuth { Username = user }.BoundTo(image);

    private static ServiceSpec Spec(string image) => Scene.WithImage(Scene.Spec("s_app"), image);

    private static ServiceTask TaskOf(string image, TaskState state) => new()
    {
        Id = new(image), ServiceId = Id, NodeId = new("node-1"), Spec = Spec(image).TaskTemplate, Status = new() { State = state },
    };

    private static string Users(ClusterState state, params ServiceTask[] tasks) =>
        string.Join(' ', LoginPlan.Plan(state, tasks).Select(l => l.Credentials.Username));

    private string Users(params string[] images) => Users(scene.State, [.. images.Select(image => TaskOf(image, TaskState.Assigned))]);

    private void Create(RegistryAuth? login) => Do(new CreateService(Id, Spec(First)) { At = scene.Now, Registry = login });

    private void Update(string image, RegistryAuth? login) =>
        Do(new UpdateService(Id, Service.Version.Index, Spec(image)) { At = scene.Now, Registry = login });

    private void RollBack(bool isManual) => Do(isManual
        ? new UpdateService(Id, Service.Version.Index, Service.Spec, Rollback: true) { At = scene.Now }
        : new RollBackService(Id, Service.SpecVersion.Index, "the update failed") { At = scene.Now });

    private void Do(Command command) => Assert.Null(scene.Do(command with { Rules = rules }).Outcome.Refusal);
}
