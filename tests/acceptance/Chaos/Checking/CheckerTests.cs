namespace Orchestrator.Tests.Acceptance.Chaos.Checking;

[Trait("Unprivileged", "true")]
public sealed class CheckerTests
{
    /// <summary>A deploy, a failover that loses the write 2, and a reboot.</summary>
    private static readonly History Valid = new()
    {
        Steps =
        [
            new("deploy", "host1", Impact.None, new(10, 100)) { Volumes = [new("data", [1], [1], [])] },
            new("lose-host", "host1", Impact.Fault, new(100, 200)) { Volumes = [new("data", [1, 3], [1], [2])] },
            new("reboot", "host2", Impact.Reboot, new(200, 300)) { Volumes = [new("data", [1, 3, 4], [1, 3], [2])] },
        ],
        Requests = [Write(1, 20), Write(2, 101), Write(3, 150), Write(4, 210)],
        Deploys = [new(0, "old"), new(30, "new")],
        StoreRuns = [new("a", new(5, 105), 0, 0, false), new("b", new(140, 220), 2, 1, true), new("c", new(230, 300), 3, 3, false)],
        JobRuns = [61, 185, 186, 241],
        Backups = [new(205, [1, 3])],
        ReportedLosses = [new("data", new(99, 130))],
        Usages = [new("host1", "links", 4, 5, MaxGrowth: 1)],
    };

    [Fact]
    public void A_loss_in_a_fault_is_allowed_if_it_is_reported_and_kept() => Assert.Equal("", Codes(Valid));

    [Theory]
    [InlineData("data", 103)]
    [InlineData("log", 99)]
    public void A_loss_must_be_inside_a_span_that_is_reported_for_its_volume(string volume, int from) =>
        Assert.Equal("lost-unreported", Codes(Valid with { ReportedLosses = [new(volume, new(from, 130))] }));

    [Fact]
    public void A_reboot_may_lose_nothing_even_if_it_is_reported() => Assert.Equal(
        "lost-without-fault", Codes(WithRows(2, new("data", [1, 3], [], [2, 4])) with { ReportedLosses = [new("data", new(0, 300))] }));

    [Fact]
    public void A_failover_may_not_go_back_behind_the_standby() =>
        Assert.Equal("lost-although-copied", Codes(WithRows(0, new("data", [1, 2], [1, 2], []))));

    [Fact]
    public void A_missing_write_must_stay_on_a_disk_through_later_steps() =>
        Assert.Equal("lost-for-good", Codes(WithRows(2, new("data", [1, 3, 4], [], []))));

    [Fact]
    public void A_lost_disk_may_take_the_writes_that_no_standby_had()
    {
        var steps = Valid.Steps.Select(step => step with
        {
            Volumes = [step.Volumes[0] with { Kept = [] }], LosesDisk = step.Impact == Impact.Fault,
        });

        Assert.Equal("", Codes(Valid with { Steps = [.. steps] }));
    }

    [Theory]
    [InlineData(9, "")]
    [InlineData(8, "lost-without-fault lost-unreported lost-for-good")]
    public void A_shared_folder_must_have_the_uploads_and_none_of_the_stores_writes(int row, string codes)
    {
        var folder = new VolumeRows("uploads", [row], [], []) { Kind = RequestKind.Upload };
        var first = Valid.Steps[0] with { Volumes = Valid.Steps[0].Volumes.Add(folder) };
        var history = With(new(9, RequestKind.Upload, "host1", new(20, 21)));

        Assert.Equal(codes, Codes(history with { Steps = history.Steps.SetItem(0, first) }));
    }

    [Fact]
    public void A_write_may_not_arrive_twice() => Assert.Equal("write-repeated", Codes(WithRows(0, new("data", [1, 1], [], []))));

    [Fact]
    public void A_write_that_failed_or_ended_after_the_disks_were_read_may_be_missing() =>
        Assert.Equal("", Codes(Valid with { Requests = [.. Valid.Requests, Write(5, 160) with { Failure = "502" }, Write(6, 300)] }));

    [Theory]
    [InlineData(140, 1, 1, true, "")]
    [InlineData(140, 3, 1, true, "two-instants")]
    [InlineData(140, 1, 2, true, "two-instants")]
    [InlineData(104, 1, 1, true, "two-writers")]
    [InlineData(140, 1, 1, false, "killed-without-fault")]
    public void A_store_begins_with_one_instant_runs_alone_and_stops_in_order(int from, int log, int data, bool stopped, string codes) =>
        Assert.Equal(codes, Codes(Valid with { StoreRuns = Valid.StoreRuns.SetItem(1, new("b", new(from, 220), log, data, stopped)) }));

    [Fact]
    public void A_backup_must_have_the_earlier_writes() =>
        Assert.Equal("backup-incomplete", Codes(Valid with { Backups = [new(205, [1])] }));

    [Theory]
    [InlineData("Page", "host1", 50, "request-failed")]
    [InlineData("Write", "host1", 50, "request-failed")]
    [InlineData("Upload", "host1", 50, "request-failed")]
    [InlineData("Page", "host3", 98, "")]
    [InlineData("Page", "host2", 250, "")]
    [InlineData("Write", "host3", 250, "")]
    [InlineData("Peer", "host3", 250, "request-failed")]
    [InlineData("Page", "host2", 301, "request-failed")]
    public void A_request_may_fail_only_as_the_steps_during_it_allow(string kind, string host, int at, string codes) =>
        Assert.Equal(codes, Codes(With(new(9, Enum.Parse<RequestKind>(kind), host, new(at, at + 5)) { Failure = "502" })));

    [Theory]
    [InlineData(60, 15, "")]
    [InlineData(60, 5, "request-failed")]
    [InlineData(5, 15, "request-failed")]
    public void A_write_may_fail_after_the_proxy_has_held_it_for_a_store_that_is_replaced(int storeStart, int held, string codes) =>
        Assert.Equal(codes, Codes(With(new(9, RequestKind.Write, "host1", new(40, 40 + held)) { Failure = "503" }) with
        {
            StoreRuns = [new("a", new(storeStart, 300), 0, 0, false)],
        }));

    [Theory]
    [InlineData("new", 20, "wrong-page")]
    [InlineData("old", 90, "")]
    [InlineData("new", 90, "")]
    [InlineData("old", 150, "wrong-page")]
    [InlineData("new", 301, "")]
    public void A_page_is_served_from_its_deploy_to_the_end_of_the_next(string page, int at, string codes) =>
        Assert.Equal(codes, Codes(With(new(9, RequestKind.Page, "host1", new(at, at + 1)) { Response = page })));

    [Theory]
    [InlineData(30)]
    [InlineData(250)]
    public void A_job_runs_neither_at_its_deploy_nor_twice_for_one_minute(int at) =>
        Assert.Equal("job-repeated", Codes(Valid with { JobRuns = Valid.JobRuns.Add(at) }));

    [Fact]
    public void A_schedule_may_pause_only_around_a_fault()
    {
        Assert.Equal("", Codes(Valid with { JobRuns = [] }));
        Assert.Equal("job-missed", Codes(new() { Deploys = Valid.Deploys, Steps = [new("move", "host1", Impact.None, new(10, 300))] }));
    }

    [Fact]
    public void Growth_beyond_its_limit_is_a_leak() =>
        Assert.Equal("leak", Codes(Valid with { Usages = [Valid.Usages[0] with { After = 6 }] }));

    [Fact]
    public void A_step_that_failed_is_not_taken_for_a_loss() => Assert.Equal(
        "step-failed", Codes(Valid with { Steps = Valid.Steps.SetItem(2, Valid.Steps[2] with { Failure = "timeout", Volumes = [] }) }));

    private static Request Write(int id, int at) => new(id, RequestKind.Write, "host1", new(at, at + 1));

    private static History With(Request request) => Valid with { Requests = Valid.Requests.Add(request) };

    private static History WithRows(int step, VolumeRows rows) =>
        Valid with { Steps = Valid.Steps.SetItem(step, Valid.Steps[step] with { Volumes = [rows] }) };

    private static string Codes(History history) => string.Join(' ', Checker.Check(history).Select(violation => violation.Code));
}
