using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class RoleStepTests
{
    private static readonly RoleChangeState Worker = new()
    {
        Identity = NodeRole.Worker, Certificate = NodeRole.Worker, ManagerRuns = false, Locked = false, HasJournal = false,
    };

    private static readonly RoleChangeState Manager = new()
    {
        Identity = NodeRole.Manager, Certificate = NodeRole.Manager, ManagerRuns = true, Locked = false, HasJournal = true,
    };

    private static RoleStep ToManager(RoleChangeState now) => RoleStepPlan.Next(NodeRole.Manager, now);

    private static RoleStep ToWorker(RoleChangeState now) => RoleStepPlan.Next(NodeRole.Worker, now);

    [Fact]
    public void A_node_in_its_role_does_nothing()
    {
        Assert.Equal(RoleStep.None, ToManager(Manager));
        Assert.Equal(RoleStep.None, ToWorker(Worker));
    }

    [Fact]
    public void A_node_that_has_not_been_given_a_role_does_nothing()
    {
        Assert.Equal(RoleStep.None, RoleStepPlan.Next(null, Worker with { HasJournal = true }));
        Assert.Equal(RoleStep.None, RoleStepPlan.Next(null, Manager with { ManagerRuns = false }));
    }

    [Fact]
    public void A_promotion_goes_on_from_every_step_at_which_it_was_interrupted()
    {
        Assert.Equal(RoleStep.Promote, ToManager(Worker));
        Assert.Equal(RoleStep.Promote, ToManager(Worker with { Certificate = NodeRole.Manager }));
        Assert.Equal(RoleStep.StartManager, ToManager(Manager with { ManagerRuns = false, HasJournal = false }));
        Assert.Equal(RoleStep.StartManager, ToManager(Manager with { ManagerRuns = false }));
    }

    [Fact]
    public void A_locked_manager_waits_for_its_key() =>
        Assert.Equal(RoleStep.None, ToManager(Manager with { ManagerRuns = false, Locked = true }));

    [Fact]
    public void A_manager_with_a_damaged_journal_is_not_started_again_even_when_that_is_removed() =>
        Assert.Equal(RoleStep.None, ToManager(Manager with { ManagerRuns = false, Damaged = true, HasJournal = false }));

    [Fact]
    public void A_manager_that_has_lost_its_database_is_started_again_unless_it_is_demoted()
    {
        Assert.Equal(RoleStep.StartManager, ToManager(Manager with { Suspended = true }));
        Assert.Equal(RoleStep.StartManager, RoleStepPlan.Next(null, Manager with { ManagerRuns = false, Suspended = true }));
        Assert.Equal(RoleStep.Demote, ToWorker(Manager with { ManagerRuns = false, Suspended = true }));
    }

    [Fact]
    public void A_demotion_goes_on_from_every_step_at_which_it_was_interrupted()
    {
        Assert.Equal(RoleStep.Demote, ToWorker(Manager));
        Assert.Equal(RoleStep.Demote, ToWorker(Manager with { Identity = NodeRole.Worker }));
        Assert.Equal(RoleStep.Demote, ToWorker(Manager with { Identity = NodeRole.Worker, ManagerRuns = false }));
        Assert.Equal(RoleStep.RenewCertificate, ToWorker(Worker with { Certificate = NodeRole.Manager }));
    }
}
