using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class VolumeReportTests
{
    [Fact]
    public void A_report_that_the_last_former_copy_is_gone_differs_from_one_that_says_nothing_of_copies()
    {
        static VolumeReport Sent(VolumeReport report) =>
            ModelJson.Read<TaskStatusReport>(
                ModelJson.Write(new TaskStatusReport { NodeId = new("node"), SessionId = "session", Volumes = [report] })).Volumes[0];

        var silent = new VolumeReport { Name = "data", Id = "id", Epoch = 2 };
        Assert.Null(Sent(silent).FormerCopies);
        Assert.Equal(0, Sent(silent with { FormerCopies = [] }).FormerCopies?.Count);
    }
}
