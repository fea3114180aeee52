using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The manager checks the labels of volumes for every client.</summary>
public sealed class VolumeSettingTests : AppliedApiScene
{
    private const string Backup = "orch.backup.to=/srv/backups,orch.backup.password=shop_key";

    [Theory]
    [InlineData("orch.copies=many", "label 'orch.copies' of the volume at '/data': expected a whole number from 0 to 5, not 'many'")]
    [InlineData("orch.copies=1,orch.failover=never", "expected manual, or the settings after and max_age, not 'never'")]
    [InlineData("orch.copies=1,orch.failover.after=9s", "expected a duration from 10s to 1h, not '9s'")]
    [InlineData("orch.failover.after=10s", "a failover needs a standby copy")]
    [InlineData("orch.copies=1,orch.failover=manual,orch.failover.after=10s", "but failover is manual")]
    [InlineData("orch.copies=1,orch.failover.max_age=10s", "must be longer than the time between two copies (every: 10s)")]
    [InlineData("orch.copies=1,orch.failover.max_age=10", "expected a duration, such as 10m or 2h, not '10'")]
    [InlineData("orch.failover=manual", "a failover needs a standby copy")]
    [InlineData("orch.copies=1,orch.every=10ms", "label 'orch.every' of the volume at '/data': expected a duration from 1s to 168h")]
    [InlineData("orch.copies=1,orch.data=local", "standby copies need data that follows its task")]
    [InlineData("orch.backup.too=/b", "label 'orch.backup.too' of the volume at '/data': unknown setting")]
    [InlineData("orch.backup=daily", "label 'orch.backup' of the volume at '/data': unknown setting")]
    [InlineData("orch.backup.to=/b", "label 'orch.backup.password' of the volume at '/data': the password is missing")]
    [InlineData(Backup, "label 'orch.backup.password' of the volume at '/data': there is no secret of that name")]
    public async Task A_wrong_label_is_refused_by_its_name(string labels, string expected) =>
        Assert.Contains(expected, await RefusedAsync(Db(labels)), StringComparison.Ordinal);

    [Fact]
    public async Task Labels_of_other_families_are_the_users_own() =>
        Assert.Equal(201, (await CreateAsync(Db("orch.database=shop,copies=many"))).Status);

    [Fact]
    public async Task A_volume_with_copies_gets_no_second_replica_on_another_node_unless_each_slot_has_its_own()
    {
        await CreateAsync(Db("orch.copies=1"));
        var scaled = Spread(Stored("db").Spec);
        Assert.Contains(
            "several replicas mount it",
            await RefusalAsync("POST", $"/services/db/update?version={Stored("db").Version.Index}", Json(scaled)),
            StringComparison.Ordinal);
        await CreateAsync(Spread(Db("orch.copies=1", "etcd", "etcd-{{.Task.Slot}}")));
        await CreateAsync(Db("orch.copies=1", "web", "uploads") with { Mode = scaled.Mode });
    }

    [Fact]
    public async Task Two_services_give_a_volume_the_same_settings_or_one_gives_none()
    {
        await CreateAsync(Db("orch.copies=1"));
        await CreateAsync(Db("orch.copies=1", "same"));
        await CreateAsync(Db("team=shop", "silent"));
        Assert.Contains(
            "volume data has other settings in service db", await RefusedAsync(Db("orch.copies=2", "other")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_changes_the_settings_in_all_its_services_at_once()
    {
        StackSpec With(string labels) => new() { Services = [InStack(Db(labels, "shop_a")), InStack(Db(labels, "shop_b"))] };
        await DeployAsync(With("orch.copies=1"));
        Assert.Equal(["service shop_a updated", "service shop_b updated"], await DeployAsync(With("orch.copies=2")));
    }

    [Fact]
    public async Task A_service_with_a_label_that_an_earlier_release_accepted_can_still_be_updated()
    {
        Scene.Do(new CreateService(new("old"), Db("orch.data=production,orch.backup=nightly")) { At = Scene.Now });
        await UpdateAsync("db", spec => Scene.WithImage(spec, "db:2") with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        Assert.Equal(3UL, Stored("db").Spec.Mode.Replicated!.Replicas);
    }

    [Fact]
    public async Task The_secret_of_a_backup_may_come_with_the_stack_and_cannot_be_removed_while_it_is_named()
    {
        await DeployAsync(Shop("password") with { Services = [InStack(Db(Backup, "shop_db"))] });
        Assert.Contains(
            "secret 'shop_key' is in use by the backups of volume data in service shop_db",
            await RefusalAsync("DELETE", "/secrets/shop_key"), StringComparison.Ordinal);
        await SucceedAsync("DELETE", "/orch/stacks/shop");
        Assert.Null(State.SecretNamed("shop_key"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_of_only_the_settings_keeps_the_tasks_unless_the_entry_has_older_rules(bool isNewest)
    {
        await CreateAsync(Db("team=shop"));
        Converge();
        var (service, task) = (Stored("db"), State.Tasks.OfService(Stored("db").Id).Single());

        Scene.Do(new UpdateService(service.Id, service.Version.Index, Db("team=shop,orch.copies=1"), Rollback: false)
        {
            At = Scene.Now, Rules = isNewest ? ApplyRules.Newest : ApplyRules.GetNumber(new(0, 10, 0)),
        });

        Assert.Equal(isNewest, ReferenceEquals(State.Tasks.OfService(service.Id).Single().Spec, Stored("db").Spec.TaskTemplate));
        Converge();
        Assert.Equal(isNewest, State.Tasks.OfService(service.Id).Any(t => t.Id == task.Id && t.DesiredState == task.DesiredState));
    }

    [Fact]
    public async Task Readers_do_not_forbid_the_copies_of_a_volume_that_has_an_owner()
    {
        var reader = Spread(With(Db("orch.copies=1", "web"), c => c with { Mounts = [c.Mounts[0] with { ReadOnly = true }] }));
        Assert.Contains("several replicas mount it", await RefusedAsync(reader), StringComparison.Ordinal);

        await CreateAsync(Db("orch.copies=1"));
        await CreateAsync(reader);
        Converge();
        Assert.Equal((3, 1), (State.Volumes["data"].Users.Count, State.Volumes["data"].Standbys.Count));
    }

    [Theory]
    [InlineData("docker", "team=shop", Backup + ",orch.copies=1,orch.every=5s")]
    [InlineData("docker", "orch.copies=2", Backup + ",orch.copies=2,orch.every=5s")]
    [InlineData("docker", "orch.copies=", Backup)]
    [InlineData("docker", "orch.backup=", "orch.copies=1,orch.every=5s")]
    [InlineData("orch", "orch.copies=2", "orch.copies=2")]
    public async Task Only_an_empty_value_or_orchs_own_client_removes_a_setting(string client, string sent, string expected)
    {
        await DeployAsync(Shop("password"));
        await CreateAsync(Db(Backup + ",orch.copies=1,orch.every=5s"));
        HostHeader = client;
        var reply = await UpdateAsync("db", _ => Db(sent), "&accept=BackupsEnded&accept=StandbysRemoved");

        var settings = VolumeMounts.All(Stored("db").Spec.TaskTemplate).SelectMany(VolumeMounts.Settings);
        Assert.Equal(expected.Split(',').Order(StringComparer.Ordinal), settings.Select(label => $"{label.Key}={label.Value}"));
        Assert.Equal(client != "orch", reply.Text.Contains("volume data keeps the settings", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_new_service_without_the_settings_of_its_volume_is_refused()
    {
        await CreateAsync(Db("orch.copies=1"));
        Converge();
        await SucceedAsync("DELETE", "/services/db");
        Assert.Contains("--accept StandbysRemoved", await RefusedAsync(Db("team=shop", "renamed")), StringComparison.Ordinal);
    }

    private Task<string> RefusedAsync(ServiceSpec spec) => RefusalAsync("POST", "/services/create", Json(spec));

    private static ServiceSpec Spread(ServiceSpec spec) => spec with
    {
        Mode = new() { Replicated = new() { Replicas = 2 } },
        TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 2 } },
    };

    private static ServiceSpec InStack(ServiceSpec spec) => spec with { Labels = InShop };

    private static ServiceSpec Db(string labels, string service = "db", string volume = "data") => With(
        Scene.Spec(service) with { Mode = new() { Replicated = new() { Replicas = 1 } } },
        container => container with
        {
            Mounts =
            [
                new()
                {
                    Type = "volume", Source = volume, Target = "/data",
                    VolumeOptions = new()
                    {
                        Labels = labels.Split(',').Select(l => l.Split('=')).ToDictionary(l => l[0], l => l[1], StringComparer.Ordinal),
                    },
                },
            ],
        });
}
