using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class PidFdTests
{
    [Fact]
    public void A_pid_that_a_thread_has_taken_is_no_process()
    {
        var thread = Directory.GetDirectories("/proc/self/task")
            .Select(folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture)).First(id => id != Environment.ProcessId);

        using var found = PidFd.Find(thread);

        Assert.Null(found);
    }
}
