using System.CommandLine;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary><c>orch system manual</c>: writes a manual page for each command. Packages and <c>install.sh</c> call it.</summary>
internal static class ManualCommand
{
    internal static Command Create(Shell shell)
    {
        var folder = Flags.One("FOLDER");
        return new Command("manual", "Write the man pages of all commands into a folder, such as /usr/local/share/man/man1")
            .WithAction(shell, [folder], async (call, stop) =>
        {
            var into = Directory.CreateDirectory(Path.GetFullPath(call.Get(folder), shell.Folder)).FullName;
            foreach (var page in ManualPage.Build(CommandTable.Root([], shell), Release.Version))
                await File.WriteAllTextAsync(Path.Combine(into, page.FileName), page.Text, stop);
            return 0;
        });
    }
}
