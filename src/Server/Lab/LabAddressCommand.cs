using System.CommandLine;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab address</c>: new addresses for hosts.</summary>
internal static class LabAddressCommand
{
    internal static Command Create(Shell shell)
    {
        var flags = new LabFlags();
        var changes = new Argument<string[]>("HOST=ADDRESS") { Arity = ArgumentArity.OneOrMore };
        return new Command("address", "Give hosts new addresses, as DHCP does, at once or at their next start")
            .WithAction(shell, flags.With(changes), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var before = file.Current!;
            await controller.ReaddressAsync(LabAddressPlan.Make(before, call.Get(changes)));
            foreach (var host in file.Current!.Hosts.Where(host => host.Address != before.Host(host.Name).Address))
                await shell.Out.WriteLineAsync($"{host.Name} has {host.Address}");
            await shell.Out.FlushAsync(CancellationToken.None);
        }, stop));
    }
}
