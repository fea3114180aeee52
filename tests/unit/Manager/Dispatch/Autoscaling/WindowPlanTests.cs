using System.Globalization;
using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

public sealed class WindowPlanTests
{
    /// <summary>The 2nd of January 2026 is a Friday.</summary>
    [Theory]
    [InlineData("0 8 * * 1-5", "0 18 * * 1-5", "2026-01-02 07:59:59", false)]
    [InlineData("0 8 * * 1-5", "0 18 * * 1-5", "2026-01-02 08:00:00", true)]
    [InlineData("0 8 * * 1-5", "0 18 * * 1-5", "2026-01-02 17:59:59", true)]
    [InlineData("0 8 * * 1-5", "0 18 * * 1-5", "2026-01-02 18:00:00", false)]
    [InlineData("0 8 * * 1-5", "0 18 * * *", "2026-01-03 12:00:00", false)]
    [InlineData("0 22 * * 5", "0 6 * * *", "2026-01-03 03:00:00", true)]
    [InlineData("0 0 20 11 *", "0 0 10 1 *", "2026-01-02 00:00:00", true)]
    [InlineData("0 0 29 2 *", "0 0 1 3 *", "2026-01-02 00:00:00", false)]
    [InlineData("0 0 1 3 *", "0 0 29 2 *", "2026-01-02 00:00:00", true)]
    public void A_window_is_open_from_its_last_opening_until_the_next_closing(string from, string to, string now, bool isOpen) =>
        Assert.Equal(isOpen ? 6 : 0, Plan(new() { From = from, To = to, Min = 6 }, Time(now)).Low);

    /// <summary>Berlin skips 02:00 to 03:00 on the 29th of March, and repeats it on the 25th of October. The results are in UTC.</summary>
    [Theory]
    [InlineData("0 8 * * *", "0 18 * * *", "2026-03-28", "07:00", 600)]
    [InlineData("0 8 * * *", "0 18 * * *", "2026-03-29", "06:00", 600)]
    [InlineData("30 2 * * *", "0 5 * * *", "2026-03-29", "01:00", 120)]
    [InlineData("0 1 * * *", "30 2 * * *", "2026-03-29", "00:00", 60)]
    [InlineData("30 2 * * *", "0 5 * * *", "2026-10-25", "00:30", 210)]
    [InlineData("10 2 * * *", "30 2 * * *", "2026-10-25", "00:10", 20)]
    public void On_a_day_when_the_clocks_change_it_opens_once(string from, string to, string day, string opens, int minutes)
    {
        var window = new AutoscaleWindow { From = from, To = to, Min = 6, Zone = "Europe/Berlin" };
        var open = Enumerable.Range(0, 20 * 6).Select(i => Time(day).AddMinutes(10 * i)).Where(now => Plan(window, now).Low > 0);
        Assert.Equal(Enumerable.Range(0, minutes / 10).Select(i => Time($"{day} {opens}").AddMinutes(10 * i)), open);
    }

    [Fact]
    public void A_zone_that_the_leader_lacks_is_a_problem_and_keeps_the_count()
    {
        var demand = Plan(new() { From = "@daily", To = "@hourly", Min = 6, Zone = "Nowhere" }, Scene.Start);
        Assert.Equal((0, 3), (demand.Low, demand.High));
        Assert.StartsWith("the schedule cannot be read: unknown time zone", demand.Problem, StringComparison.Ordinal);
    }

    private static DateTimeOffset Time(string text) =>
        DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    private static Demand Plan(AutoscaleWindow window, DateTimeOffset now) => WindowPlan.Plan(
        new(ClusterState.Empty, new() { Id = new("web"), Spec = Scene.Spec("web", 3) }, new(), new(), now) { Timing = default }, window);
}
