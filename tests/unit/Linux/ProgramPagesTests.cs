using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class ProgramPagesTests
{
    private const string Smaps = """
        00404000-01cd6000 r-xp 00004000 08:01 77                         /opt/my orch
        Size:              25416 kB
        Private_Dirty:         0 kB
        Anonymous:             0 kB
        01cd6000-02ff6000 r--p 018d6000 08:01 77                         /opt/my orch
        Anonymous:             0 kB
        02ff6000-02ff8000 r--p 02bf5000 08:01 77                         /opt/my orch
        Anonymous:             8 kB
        02ff8000-04929000 rw-p 02bf7000 08:01 77                         /opt/my orch
        Anonymous:             0 kB
        7f0000000000-7f0000001000 r-xp 00000000 08:01 78                 /lib/libc.so.6
        Anonymous:             0 kB
        7f0000001000-7f0000002000 r--s 00000000 00:05 79                 /dev/some.device
        Anonymous:             0 kB
        7f0000002000-7f0000003000 r--p 00000000 00:00 0
        Anonymous:             0 kB
        7f0000003000-7f0000004000 r--s 00a00000 08:01 77                 /opt/my orch
        Anonymous:             0 kB
        """;

    [Fact]
    public void Only_read_only_pages_of_the_program_and_its_libraries_that_were_never_written_are_released() => Assert.Equal(
        [(0x404000, 0x1cd6000), (0x1cd6000, 0x2ff6000), (0x7f0000000000, 0x7f0000001000), (0x7f0000003000, 0x7f0000004000)],
        ProgramPages.Clean(Smaps.Split('\n'), "/opt/my orch").Select(range => ((long)range.Start, (long)range.End)));
}
