using Orchestrator.Worker.Agent.Load;

namespace Orchestrator.Tests.Unit.Worker.Agent.Load;

public sealed class MetricOutputPlanTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData(" 42\r\n", 42)]
    [InlineData("2.5\n", 2.5)]
    [InlineData("1e+06", 1_000_000)]
    public void One_number_is_the_value_whatever_the_standard_error_has(string output, double value) =>
        Assert.Equal((value, null), MetricOutputPlan.Read(new(0, output, "Warning: a password on the command line")));

    [Theory]
    [InlineData("-1")]
    [InlineData("NaN")]
    [InlineData("Infinity")]
    [InlineData("1e999")]
    [InlineData("1,000")]
    [InlineData("0x10")]
    [InlineData("3 4")]
    [InlineData("(integer) 3")]
    public void Any_other_output_is_quoted(string output) => Assert.Equal(
        (null, $"its command must print one number from 0, but printed '{output}'"), MetricOutputPlan.Read(new(0, output + "\n", "")));

    [Theory]
    [InlineData(0, "\n", "", "its command printed no number")]
    [InlineData(0, "", "no such\nqueue", "its command printed no number: no such queue")]
    [InlineData(2, "7", "", "its command exited with 2: 7")]
    [InlineData(-1, "", "not found", "its command could not be started: not found")]
    public void A_failure_has_no_value(int code, string output, string error, string message) =>
        Assert.Equal((null, message), MetricOutputPlan.Read(new(code, output, error)));

    [Fact]
    public void A_huge_output_is_no_number_and_its_message_is_short()
    {
        var (value, error) = MetricOutputPlan.Read(new(0, new('0', 4096), ""));
        Assert.Null(value);
        Assert.InRange(error!.Length, 200, 300);
    }
}
