namespace Orchestrator.Tests.Integration.Lab;

public sealed class LabBudgetTests
{
    private readonly LabBudget budget = new(maxHosts: 6);

    [Fact]
    public async Task A_cluster_waits_until_its_hosts_fit_and_smaller_ones_do_not_overtake_it()
    {
        var first = await budget.AdmitAsync(4, "first");
        var large = budget.AdmitAsync(5, "large");
        var small = budget.AdmitAsync(2, "small");
        Assert.False(large.IsCompleted || small.IsCompleted);

        first.Dispose();
        using (await large.WaitAsync(TestTimeout.Default, TimeProvider.System))
            Assert.False(small.IsCompleted);
        await small.WaitAsync(TestTimeout.Default, TimeProvider.System);
    }

    [Fact]
    public void Neither_a_cluster_above_the_budget_nor_the_second_cluster_of_a_test_waits_for_itself()
    {
        Assert.True(budget.AdmitAsync(7, "test").IsCompletedSuccessfully);
        Assert.True(budget.AdmitAsync(1, "test").IsCompletedSuccessfully);
    }
}
