using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Manager.Preemption;

public sealed class PriorityFileTests
{
    [Fact]
    public void A_service_has_its_stacks_priority_unless_it_states_its_own()
    {
        var stack = FileScene.Read("""
            x-orch: {priority: low}
            services:
              api: {image: 'api:1', x-orch: {priority: normal}}
              batch: {image: 'batch:1'}
              db: {image: 'db:1', x-orch: {priority: high}}
            """);

        Assert.Equal([null, ServicePriority.Low, ServicePriority.High], stack.Services.Select(service => service.Orch?.Priority));
    }
}
