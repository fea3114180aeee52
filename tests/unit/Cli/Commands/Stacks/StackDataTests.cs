using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

/// <summary><c>stack rm --volumes</c> on a node with a stack's volumes.</summary>
public sealed class StackDataTests
{
    private static readonly string[] Names = [.. Enumerable.Range(10, 16).Select(n => $"shop_v{n}")];

    private readonly ConcurrentDictionary<string, bool> stored = new(Names.ToDictionary(name => name, _ => true));

    [Fact]
    public async Task The_volumes_are_deleted_together_and_without_a_wait_and_printed_in_order()
    {
        var allArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var engine = await StartAsync(async (_, name) =>
        {
            stored.TryRemove(name, out var _);
            if (stored.IsEmpty)
                allArrived.TrySetResult();
            await allArrived.Task.WaitAsync(TestTimeout.Default);
        });

        var ran = await engine.RunAsync(new FakeTimeProvider(), "stack", "rm", "-v", "--force", "shop").WaitAsync(TestTimeout.Default);

        Assert.Equal((0, Describe(Names)), (ran.Code, ran.Out));
    }

    [Fact]
    public async Task A_failure_does_not_hide_the_volumes_that_were_deleted_beside_it()
    {
        await using var engine = await StartAsync((http, name) =>
        {
            http.Response.StatusCode = name == Names[0] ? 503 : 200;
            return http.Response.WriteAsync("""{"message":"the node is away"}""");
        });

        var ran = await engine.RunAsync("stack", "rm", "-v", "--force", "shop");

        Assert.Equal((1, Describe(Names[1..])), (ran.Code, ran.Out));
        Assert.Contains("the node is away", ran.Error, StringComparison.Ordinal);
    }

    private static string Describe(string[] names) => string.Concat(names.Select(name => $"Removing volume {name} on one\n"));

    private async Task<FakeEngine> StartAsync(Func<HttpContext, string, Task> delete)
    {
        var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks", "[]").On("GET /volumes", "{}").On("GET /services", "[]").On("DELETE /orch/stacks/shop", "{}")
            .OnWatch("{}").On("GET /orch/storage", (http, _) =>
            {
                var volumes = stored.Keys.Select(name => $$$"""{"Name":"{{{name}}}","Labels":{"com.docker.stack.namespace":"shop"}}""");
                return http.Response.WriteAsync($$$"""[{"NodeID":"n1","Hostname":"one","Usage":{"Volumes":[{{{string.Join(',', volumes)}}}]}}]""");
            });
        foreach (var name in Names)
            engine.On($"DELETE /orch/nodes/n1/volumes/{name}", (http, _) => delete(http, name));
        return engine;
    }
}
