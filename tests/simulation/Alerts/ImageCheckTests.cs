using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Simulation.Alerts;

/// <summary>The daily check. The services <c>shop_db</c> and <c>shop_dump</c> run <c>db:1</c>, and a preview runs <c>web:1</c>.</summary>
public sealed class ImageCheckTests
{
    private const int Day = 86_400;

    private readonly AlertLab lab = new(AlertLab.First);

    public ImageCheckTests()
    {
        Deploy("shop", null, Service("shop", "db", "db:1", '1'), Service("shop", "dump", "db:1", '1'));
        Deploy("pr-1", TimeSpan.FromDays(30), Service("pr-1", "web", "web:1", '0'));
        lab.Tag = new() { Digest = Digest('1') };
    }

    [Fact]
    public void No_registry_is_asked_until_the_check_is_switched_on()
    {
        lab.RunFor(600);
        Assert.Empty(lab.Lookups);
        SwitchOn();
        Assert.Equal(["db:1"], lab.Lookups);
        Assert.Empty(lab.Taken);
    }

    [Fact]
    public void An_outdated_image_has_one_notice_whatever_the_leader_the_tag_and_the_registry_do_afterwards()
    {
        lab.Tag = new() { Digest = Digest('2') };
        SwitchOn();
        lab.ChangeLeader();
        lab.RunFor(600);
        Assert.Equal(["db:1"], lab.Lookups);

        lab.Tag = new() { Outcome = ImageLookupOutcome.Unavailable, Error = "no response" };
        lab.RunFor(Day);
        lab.Tag = new() { Digest = Digest('3') };
        lab.RunFor(Day);
        Assert.Equal(3, lab.Lookups.Count);
        Assert.Equal(["event notice 2 services have newer images"], lab.Lines());
        Assert.Contains(
            "the tag points to a newer image for shop_db (db:1), shop_dump (db:1)", lab.Taken[0].Body, StringComparison.Ordinal);
        Assert.Empty(lab.State.Alerts);
    }

    [Fact]
    public void An_updated_service_has_no_resolution_and_another_notice_when_it_falls_behind_again()
    {
        lab.Tag = new() { Digest = Digest('2') };
        SwitchOn();
        Deploy("shop", null, Service("shop", "db", "db:1", '2'));
        lab.Tag = new() { Digest = Digest('3') };
        lab.RunFor(Day);
        Assert.Equal(["event notice 2 services have newer images", "event notice service shop_db has a newer image"], lab.Lines());
    }

    private static string Digest(char digit) => $"sha256:{new string(digit, 64)}";

    private static ServiceSpec Service(string stack, string name, string tag, char digit) => new()
    {
        Name = $"{stack}_{name}", Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack },
        Mode = new() { Replicated = new() { Replicas = 0 } },
        TaskTemplate = new() { ContainerSpec = new() { Image = $"{tag}@{Digest(digit)}" } },
    };

    private void Deploy(string stack, TimeSpan? lifetime, params ServiceSpec[] services) =>
        lab.Do(new DeployStack(
            stack, new() { Services = services, ExpireAfter = lifetime }, [], [.. services.Select(one => new ServiceId(one.Name))])
        {
            At = lab.Now,
        });

    private void SwitchOn()
    {
        var swarm = lab.State.Swarm!;
        lab.Do(new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Orchestration = new() { ChecksImages = true } }) { At = lab.Now });
        lab.RunFor(10);
    }
}
