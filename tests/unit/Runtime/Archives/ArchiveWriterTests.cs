using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;

namespace Orchestrator.Tests.Unit.Runtime.Archives;

public sealed class ArchiveWriterTests
{
    [Fact]
    public void Directories_that_are_nested_too_deeply_are_refused_and_end_no_process()
    {
        const int Depth = 1500;
        const uint Mode = 0x1c0;
        var root = Directory.CreateTempSubdirectory("orch-unit-").FullName;
        var folders = new Stack<SafeFileHandle>([FileOps.OpenDirectory(root)]);
        try
        {
            for (var i = 0; i < Depth; i++)
            {
                FileOps.MakeDirectory(folders.Peek(), "d", Mode);
                folders.Push(FileOps.OpenDirectory(folders.Peek(), "d"));
            }

            Exception? failure = null;
            var thread = new Thread(
                () => failure = Record.Exception(
                    () => new ArchiveWriter(Stream.Null, new OwnerMapper(null), CancellationToken.None).Write(folders.Last(), ".", "x")),
                256 << 10);
            thread.Start();
            thread.Join();
            Assert.Contains("nested too deeply", Assert.IsType<IOException>(failure).Message, StringComparison.Ordinal);
        }
        finally
        {
            while (folders.TryPop(out var folder))
            {
                folder.Dispose();
                if (folders.TryPeek(out var parent))
                    FileOps.RemoveDirectory(parent, "d");
            }

            Directory.Delete(root);
        }
    }
}
