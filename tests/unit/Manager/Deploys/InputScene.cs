using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>A <see cref="FileScene"/> whose files are read with the stored variables, and whose deploys state their inputs.</summary>
internal sealed class InputScene
{
    internal FileScene Files { get; } = new();

    internal ContainerSpec Web => Files.State.ServiceIndex.Named("shop_web")!.Spec.TaskTemplate.ContainerSpec!;

    internal async Task StoreAsync(params string[] variables) =>
        Assert.Equal(204, (await Files.SendAsync(null, "POST", "/orch/stacks/shop/env", new StackEnvChange { Set = variables })).Status);

    /// <param name="names">The names that the deploy states for its files.</param>
    internal StackSpec Read(string text, params string[] names)
    {
        var values = EnvironmentList.ByName(Files.State.StackEnvs.GetValueOrDefault("shop")?.Env ?? []);
        var inputs = FileScene.Inputs(text) with { Stored = values.GetValueOrDefault, StoredNames = () => values.Keys };
        var result = ComposeReader.Read(inputs);
        var file = result.File ?? throw new InvalidDataException(string.Join("; ", result.Problems));
        file = file with { Inputs = new() { Files = names, Fields = VariableFieldFinder.Find(file, inputs, "shop", values) } };
        return StackConversion.Convert(file, "shop", prune: false);
    }

    /// <summary>Deploys the file, and waits for the deploy's end.</summary>
    internal async Task<StackReply> DeployAsync(string text, params string[] names)
    {
        var reply = await Files.RunAsync(Read(text, names));
        End(DeployAction.Continue);
        return reply;
    }

    internal async Task<StackReply> RollBackAsync()
    {
        var reply = await SendAsync<StackReply>("POST", "/rollback");
        Files.Users.Run();
        End(DeployAction.Continue);
        return reply;
    }

    internal void End(DeployAction action)
    {
        var status = Files.State.Deploys["shop"].Status;
        var step = new AdvanceDeploy("shop", status.Id, status.StepIndex, action)
        {
            At = Files.Users.Scene.Now, Failure = action == DeployAction.Fail ? new("it crashes") : null,
        };
        Assert.Null(Files.Users.Do(step).Refusal);
    }

    /// <summary>Sends a request without a body to a route of the stack.</summary>
    internal async Task<T> SendAsync<T>(string method, string path, string? user = null) =>
        ModelJson.Read<T>((await Files.Users.SucceedAsync(user, method, $"/orch/stacks/shop{path}")).Bytes);

    internal string DataOf(string id) => Encoding.UTF8.GetString(Files.State.FindPayload(id)!.Content.Data!);
}
