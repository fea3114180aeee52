using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service create</c></summary>
internal static class ServiceCreateCommand
{
    internal static Command Create(Shell shell)
    {
        var flags = new ServiceFlags(add: "");
        var payloads = PayloadFlags.ForCreate();
        var routes = RouteFlags.ForCreate();
        var name = Flags.Text("--name", "Service name");
        var mode = Flags.Text("--mode", "Service mode (replicated, global, replicated-job, global-job)");
        var envFile = Flags.List("--env-file", "Read in a file of environment variables", "list");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var resolve = Flags.Switch("--no-resolve-image", "Do not query the registry to resolve image digest and supported platforms");
        var auth = Flags.Switch("--with-registry-auth", "Send registry authentication details to the nodes");
        var (consent, image) = (new ConsentFlags(), Flags.One("IMAGE"));
        var words = new Argument<string[]>("COMMAND") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("create", "Create a new service").WithAction(
            shell, [name, mode, envFile, consent.Accept, detach, consent.Force, quiet, resolve, auth, .. flags.All, .. payloads.All,
                .. routes.All, .. NoOpFlags.ForServices, image, words], async (call, stop) =>
        {
            var spec = new ServiceSpec
            {
                Name = call.Get(name) ?? "",
                Mode = FlagValues.OneOf(call, mode, "replicated", "global", "replicated-job", "global-job") switch
                {
                    "global" => new ServiceMode { Global = new GlobalMode() },
                    "replicated-job" => new ServiceMode { ReplicatedJob = new ReplicatedJobMode() },
                    "global-job" => new ServiceMode { GlobalJob = new GlobalMode() },
                    _ => new ServiceMode { Replicated = new ReplicatedMode() },
                },
                TaskTemplate = new TaskSpec { ContainerSpec = new ContainerSpec { Image = call.Get(image), Args = call.Get(words) } },
            };
            spec = payloads.Apply(call, flags.Apply(call, spec, EnvFileFlag.Read(call, call.Get(envFile))));
            spec = routes.Apply(call, spec);
            spec = await AccessSupport.FitAsync(call, spec, stop);
            if (!call.Get(resolve))
                spec = spec.WithImage(await call.ResolveAsync(call.Get(image), stop));
            var asked = call.Get(auth)
                ? RegistryHeader.From(await call.CredentialsAsync(call.Get(image), stop))
                : await call.PullCredentialsAsync([call.Get(image)], stop);
            var wait = new ServiceWaiter(call) { Quiet = call.Get(quiet) };
            var reply = await consent.Read(call).SendAsync(
                "/services/create", path => call.Client.SendAsync<ServiceSpec, CreatedReply>(HttpMethod.Post, path, spec, stop, asked), stop);
            await PlanText.WarnAsync(call, reply.Warnings ?? []);
            await call.Shell.Out.WriteLineAsync(reply.Id);
            await call.Shell.Out.FlushAsync(stop);
            if (call.Get(detach))
                return 0;
            return await wait.WaitAsync([reply.Id], $"orch service ps {(spec.Name.Length > 0 ? spec.Name : reply.Id)}", stop);
        });
    }
}
