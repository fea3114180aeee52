using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class PayloadPlanTests
{
    private readonly Scene scene = new();
    private readonly DispatchScene dispatch;

    public PayloadPlanTests() => dispatch = new(scene);

    [Fact]
    public void A_node_gets_the_secrets_of_its_own_tasks_once_and_forgets_them_with_the_last()
    {
        Secret("s");
        Secret("unused");
        Assert.Empty(Next()!.Secrets);
        var service = scene.Create(PayloadTests.Using(Scene.Spec("web", 2), ("", "s", "s")));
        scene.Settle();
        var sent = Assert.Single(Next()!.Secrets);
        Assert.Equal(("s", false), (sent.Name, sent.Template));
        Assert.Equal("data of s"u8, sent.Data);
        Assert.Empty(dispatch[2].Next()!.Secrets);
        scene.Obey();
        Assert.Null(Next());
        scene.Do(new RemoveService(service) { At = scene.Now });
        scene.Settle();
        Assert.Empty(Next()!.RemovedPayloads); // they still run
        scene.Obey();
        Assert.Equal([sent.Id], Next()!.RemovedPayloads);
    }

    [Fact]
    public void A_new_session_hears_them_again()
    {
        Secret("s");
        scene.Create(PayloadTests.Using(Scene.Spec("web"), ("", "s", "s")));
        scene.Settle();
        Assert.Single(Next()!.Secrets);
        dispatch.Open(new("node-1"));
        var message = Next()!;
        Assert.True(message.Complete);
        Assert.Single(message.Secrets);
    }

    [Fact]
    public void More_than_one_message_should_hold_comes_in_parts_before_the_tasks()
    {
        var names = Enumerable.Range(0, 40).Select(i => $"s{i}").ToArray();
        foreach (var name in names)
            scene.Do(new CreateSecret(scene.Ids.Next(), new() { Name = name, Data = new byte[511_999] }) { At = scene.Now });
        scene.Create(PayloadTests.Using(Scene.Spec("web"), [.. names.Select(n => ("", n, n))]));
        scene.Settle();
        dispatch.Open(new("node-1")).Next();
        var messages = dispatch[1].Parts;
        Assert.All(messages.SkipLast(1), m => Assert.Equal((true, false, 0), (m.Partial, m.Complete, m.Tasks.Count)));
        Assert.Equal((false, true, 1), (messages[^1].Partial, messages[^1].Complete, messages[^1].Tasks.Count));
        Assert.Equal(40, messages.SelectMany(m => m.Secrets).Select(s => s.Id).Distinct().Count());
        Assert.All(messages, m => Assert.InRange(m.Secrets.Sum(s => s.Data.Length), 0, MessageParts.MaxBytes));
    }

    [Fact]
    public void Credentials_for_a_registry_go_where_the_services_tasks_are_and_are_resent_when_they_change()
    {
        var ann = new RegistryAuth { Username = "ann", Password = "old", ServerAddress = RegistryNames.Hub };
        var service = new ServiceId(scene.Ids.Next());
        scene.Do(new CreateService(service, Scene.Spec("web")) { At = scene.Now, Registry = ann });
        scene.Create(Scene.Spec("other"));
        scene.Settle();
        var sent = Assert.Single(Next()!.Logins);
        Assert.Equal((service, ann), (sent.ServiceId, sent.Credentials));
        Assert.Empty(dispatch[2].Next()!.Logins);

        Update(ann);
        Assert.Empty(Next()?.Logins ?? []);
        Update(null);
        Update(ann with { Password = "new" });
        var next = Next()!;
        Assert.Equal("new", Assert.Single(next.Logins).Credentials.Password);
        Assert.Equal([sent.Id], next.RemovedPayloads);

        scene.Do(new RemoveService(service) { At = scene.Now });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        Assert.Contains(next.Logins[0].Id, Next()!.RemovedPayloads);
        Assert.Empty(scene.State.RegistryLogins);

        void Update(RegistryAuth? credentials)
        {
            var now = scene.State.Services[service];
            Assert.Null(
                scene.Do(
                    new UpdateService(service, now.Version.Index, now.Spec) { At = scene.Now, Registry = credentials }).Outcome.Refusal);
        }
    }

    private void Secret(string name) => scene.Do(new CreateSecret(scene.Ids.Next(), PayloadTests.Spec(name)) { At = scene.Now });

    private Assignments? Next() => dispatch[1].Next();
}
