using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Unit.Shared.Scheduling;

public sealed class NamePlanTests
{
    [Fact]
    public void A_name_gets_a_number_when_the_plain_one_stays_taken()
    {
        var asked = new List<string>();
        Assert.Equal("brave_alto1", NamePlan.Generate(() => 0, name =>
        {
            asked.Add(name);
            return name != "brave_alto";
        }));
        Assert.Equal(["brave_alto", "brave_alto", "brave_alto", "brave_alto", "brave_alto1"], asked);
    }
}
