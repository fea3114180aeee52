namespace Orchestrator.Tests.Unit.Cli.Commands.Systems;

public sealed class DiskUsageTests
{
    [Fact]
    public async Task The_totals_of_a_node_are_shown_as_it_sends_them()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/storage", """
            [{"NodeID":"a","Hostname":"one","Usage":{"Totals":[
              {"Type":"Containers","Count":2,"Active":1,"Size":4000000,"Reclaimable":1000000},
              {"Type":"Backup Bases","Count":1,"Active":1,"Size":2000000}]}}]
            """);

        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "system", "df", "--cluster", "--format", "{{.Node}} {{.Type}} {{.Size}} {{.Reclaimable}}"]);

        Assert.Equal("one Containers 4MB 1MB (25%)\none Backup Bases 2MB 0B (0%)\n", ran.Out);
    }

    [Fact]
    public async Task The_disks_of_a_cluster_are_one_table_and_a_node_that_cannot_report_is_named_beside_it()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/storage", """
            [{"NodeID":"b","Hostname":"two","Problem":"it does not respond"},
             {"NodeID":"a","Hostname":"one","Usage":{"LayersSize":3000000,"Images":[{"Id":"sha256:1","Size":2000000,"SharedSize":0,"Containers":1},{"Id":"sha256:2","Size":1000000,"SharedSize":0,"Containers":0}],"Volumes":[],"BuildCache":[]}}]
            """);

        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, "system", "df", "--cluster"]);

        Assert.Equal(
            """
            NODE      TYPE            TOTAL     ACTIVE    SIZE      RECLAIMABLE
            one       Images          2         1         3MB       1MB (33%)
            one       Containers      0         0         0B        0B
            one       Local Volumes   0         0         0B        0B
            one       Build Cache     0         0         0B        0B

            """,
            ran.Out);
        Assert.Equal((0, "two: not known: it does not respond\n"), (ran.Code, ran.Error));
    }
}
