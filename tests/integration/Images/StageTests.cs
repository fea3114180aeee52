namespace Orchestrator.Tests.Integration.Images;

public sealed class StageTests
{
    [Fact]
    public async Task A_step_that_several_stages_begin_with_runs_once()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var runner = new ChrootRunner();
        var stages = string.Concat(Enumerable.Range(0, 8).Select(i => $"FROM busybox AS s{i}\nWORKDIR /same\nRUN echo same > /same/a\n"));
        var copies = string.Concat(Enumerable.Range(0, 8).Select(i => $"COPY --from=s{i} /same/a /{i}\n"));
        await store.BuildAsync($"{stages}FROM scratch\n{copies}", runner, new() { Context = Stream.Null, NoCache = true });
        Assert.Equal(1, runner.Runs);
    }

    [Fact]
    public async Task Stages_are_built_at_the_same_time_and_their_text_stays_in_order()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        await store.BuildAsync(
            """
            FROM busybox AS a
            RUN echo first
            FROM busybox AS unused
            RUN false
            FROM busybox AS b
            RUN echo second
            FROM scratch
            COPY --from=b /bin/busybox /b
            COPY --from=a /bin/busybox /a
            """,
            new BarrierRunner(2), new() { Context = Stream.Null, Tags = ["both"] });
        Assert.DoesNotContain("unused", store.Text, StringComparison.Ordinal);
        var steps = store.Text.Split('\n').Where(l => l.StartsWith("Step", StringComparison.Ordinal)).Select(l => l.Split(" : ")[0]);
        Assert.Equal(["Step 1/7", "Step 2/7", "Step 3/7", "Step 4/7", "Step 5/7", "Step 6/7", "Step 7/7"], steps);
    }
}
