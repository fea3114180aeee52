using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Tests.Unit.Worker.Disks;

public sealed class DiskReportPlanTests
{
    private static readonly CleanupStep[] Steps =
    [
        Step(new(DiskItemKind.Volume, "data", []) { IsOwned = true, Usage = new(450, 10) }),
        Step(new(DiskItemKind.Volume, "elsewhere", []) { IsOnOtherDisk = true, Usage = new(9000, 9000) }),
        Step(new(DiskItemKind.Image, "mine", []) { Usage = new(300, 20) }) with { Kept = KeepReason.NoRegistry },
        Step(new(DiskItemKind.Container, "web.1", []) { Container = new("1") { Service = "web" }, Usage = new(50, 400) }),
        Step(new(DiskItemKind.Container, "web.2", []) { Container = new("2") { Service = "web" }, Usage = new(50, 400) }),
    ];

    [Fact]
    public void The_report_lists_the_shares_of_the_disk_and_names_its_largest_user() => Assert.EndsWith(
        "These stay: 45% volumes; 30% images that no registry has (push or remove them); 10% containers' own files; "
        + "5% files outside the data root. The largest user, with 45%, is volume data: "
        + "\"orch volume move data NODE\" takes it to another node",
        DiskReportPlan.Explain(Steps, DiskCapacity.From(new(1000, 100, 1000, 170, 0))), StringComparison.Ordinal);

    [Fact]
    public void A_disk_that_lacks_inodes_names_the_user_of_the_most_inodes() => Assert.Matches(
        "the inodes of .*with 80%, is service web, with files outside its volumes: \"orch service update --force web\"",
        DiskReportPlan.Explain(Steps, DiskCapacity.From(new(1000, 100, 1000, 20, 0))));

    [Fact]
    public void A_file_that_somebody_has_left_in_the_data_root_is_named() => Assert.Contains(
        "with 80%, is /data/dump.sql: orch has not put it there",
        DiskReportPlan.Explain(
            [Step(new(DiskItemKind.Foreign, "/data/dump.sql", []) { Usage = new(800, 1) })],
            DiskCapacity.From(new(1000, 100, 1000, 900, 0))),
        StringComparison.Ordinal);

    [Fact]
    public void The_advice_for_a_service_names_its_largest_container()
    {
        CleanupStep Ended(string name, long bytes) => Step(new(DiskItemKind.Container, name, [])
        {
            Container = new(name) { Service = "web", IsEndedTask = true }, Usage = new(bytes, 1),
        });

        Assert.Contains(
            "orch rm --force web.1.new",
            DiskReportPlan.Explain([Ended("web.1.old", 4), Ended("web.1.new", 800)], DiskCapacity.From(new(1000, 100, 1000, 900, 0))),
            StringComparison.Ordinal);
    }

    private static CleanupStep Step(DiskItem item) => new(item, default) { Kept = KeepReason.Data };
}
