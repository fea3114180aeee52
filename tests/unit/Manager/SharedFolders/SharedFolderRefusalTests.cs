using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

public sealed class SharedFolderRefusalTests : SharedFolderScene
{
    private const string Backup = "data=shared backup.to=/backups backup.password=password";

    [Fact]
    public void A_nodes_glusterfs_is_stored_only_when_all_managers_know_the_field()
    {
        var description = Cluster.State.Nodes[Id(2)].Description!;

        Cluster.Scene.Do(new RegisterNode(Id(2), description, "") { At = Now, Rules = 11 });
        Assert.Null(Cluster.State.Nodes[Id(2)].Description!.HasGlusterFs);

        Describe(2, _ => description);
        Assert.True(Cluster.State.Nodes[Id(2)].Description!.HasGlusterFs);
    }

    [Theory]
    [InlineData("data=shared", "", "a shared folder for web, but not for other")]
    [InlineData("", "data=shared", "a shared folder for other, but not for web")]
    [InlineData("data=shared copies=1", "data=shared copies=2", "has other settings in service web")]
    public void A_second_service_must_agree_with_the_first(string first, string second, string reason)
    {
        Cluster.Run(Web(1, first));

        Assert.Contains(reason, Refusal(Web(1, second, "other")), StringComparison.Ordinal);
    }

    [Fact]
    public void The_key_alone_agrees_with_any_settings()
    {
        Cluster.Run(Web(1, Copied));

        Assert.Null(Refusal(Web(1, Shared, "other")));
    }

    [Theory]
    [InlineData("", Shared)]
    [InlineData(Shared, "")]
    public void Two_services_change_the_key_in_one_deploy_only_together(string from, string to)
    {
        Cluster.Run(Web(1, from), Web(1, from, "other"));

        Assert.Contains("to all of its mounts", Preflight.Check(Cluster.State, Deploy(from))?.Message, StringComparison.Ordinal);
        Assert.Null(Preflight.Check(Cluster.State, Deploy(to)));

        DeployStack Deploy(string ofOther) =>
            new("app", new() { Services = [Web(1, to), Web(1, ofOther, "other")] }, [], [new("a"), new("b")]) { At = Now };
    }

    [Fact]
    public void A_cluster_without_the_program_refuses_a_new_folder_but_no_update_of_one_that_it_has()
    {
        Cluster.Run(Web(1));
        Uninstall(1, 2, 3);

        Assert.Contains("needs the server of GlusterFS, which no node has", Refusal(Web(1, Shared, "other", "files")), StringComparison.Ordinal);
        Assert.Null(Preflight.Check(Cluster.State, UpdateTo(Web(2))));
    }

    [Theory]
    [InlineData("uploads-{{.Task.Slot}}", Shared, "the name of a shared folder cannot have a template")]
    [InlineData("uploads", $"{Backup} backup.before=sync", "would need a task on the node of the data")]
    [InlineData("uploads", $"{Backup} backup.dump=dump", "would need a task on the node of the data")]
    [InlineData("uploads", "data=Shared", "shared")]
    public void A_setting_that_a_shared_folder_cannot_have_is_refused(string volume, string settings, string reason)
    {
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Now });

        Assert.Null(Refusal(Web(3, Backup)));
        Assert.Contains(reason, Refusal(Web(3, settings, volume: volume)), StringComparison.Ordinal);
    }

    private string? Refusal(ServiceSpec spec) => Preflight.Check(Cluster.State, new CreateService(new("new"), spec) { At = Now })?.Message;
}
